package io.balsa.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A group begins with a state in memory that the application has loaded. */
class ImportStateTest extends GroupFixture {
    private static final String KEY = "5a".repeat(32);

    private final Members members = new Members("n1", "n2", "n3");

    /** A single voter keeps its leadership anyway, and a long election timeout would delay its start. */
    private UnaryOperator<RaftOptions.Builder> timing = UnaryOperator.identity();

    /** A machine that is loaded in place, and whose snapshot closes its stream. */
    private static final class Text implements StateMachine {
        String text = "";
        long index;
        Throwable writeFailure;

        @Override
        public byte[] apply(LogEntry entry) {
            index = entry.index();
            if (entry.type() == EntryType.COMMAND) {
                text += new String(entry.payload(), UTF_8);
            }
            return null;
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            long cutIndex = index;
            byte[] bytes = text.getBytes(UTF_8);
            return new Snapshot() {
                @Override
                public long index() {
                    return cutIndex;
                }

                @Override
                public void writeTo(OutputStream output) throws IOException {
                    try (output) {
                        output.write(ByteBuffer.allocate(Long.BYTES)
                                .putLong(cutIndex)
                                .array());
                        output.flush();
                        output.write(new byte[0]);
                        output.write(bytes);
                    }
                    if (writeFailure instanceof IOException failure) {
                        throw failure;
                    } else if (writeFailure instanceof RuntimeException failure) {
                        throw failure;
                    } else if (writeFailure instanceof Error failure) {
                        throw failure;
                    }
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void restore(InputStream input) throws IOException {
            index = ByteBuffer.wrap(input.readNBytes(Long.BYTES)).getLong();
            text = new String(input.readAllBytes(), UTF_8);
        }
    }

    private RaftGroup.Builder<Void> member(String id) {
        return member(id, members.addTo(RaftGroup.builder(id)));
    }

    /** A member that lists only itself. */
    private RaftGroup.Builder<Void> alone(String id) {
        return member(id, RaftGroup.builder(id).member(id, members.addresses.get(id)));
    }

    private RaftGroup.Builder<Void> member(String id, RaftGroup.Builder<Void> builder) {
        return builder.dataDirectory(data.resolve(id))
                .options(Members::keepLeader)
                .options(raft -> timing.apply(raft).handoverTimeout(Duration.ZERO))
                .encryption(KEY);
    }

    private static Words loaded(String drink) {
        Words loaded = new Words();
        loaded.words.put("drink", drink);
        return loaded;
    }

    private RaftGroup<Words> imported(String id, String drink) {
        return imported(alone(id), drink);
    }

    private RaftGroup<Words> imported(RaftGroup.Builder<Void> member, String drink) {
        RaftGroup.Builder<Words> builder = member.state(Words::new);
        builder.importState(loaded(drink));
        return start(builder);
    }

    private <M> RaftGroup<M> add(RaftGroup<M> leader, RaftGroup.Builder<M> builder) throws Exception {
        RaftGroup<M> joined = start(builder.join());
        NodeId id = joined.id();
        get(leader.changeMembers(new MembershipChange.AddLearner(id, members.addresses.get(id.name()))));
        return joined;
    }

    private static Map<String, String> wordsOf(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> Map.copyOf(state.words)));
    }

    @Test
    void theStateSurvivesRestartsAndReachesAJoiningMember() throws Exception {
        RaftGroup<Words> first = imported("n1", "tea");
        get(Words.propose(first, "food=rice"));
        first.close();

        RaftGroup<Words> restarted = start(member("n1").state(Words::new));
        RaftGroup<Words> joined = add(restarted, member("n2").state(Words::new));

        assertThat(wordsOf(joined)).isEqualTo(Map.of("drink", "tea", "food", "rice"));
    }

    @Test
    void aStateMachineImportsItselfAndTakesLaterSnapshots() throws Exception {
        Text singleton = new Text();
        String large = "tea ".repeat(50_000);
        singleton.text = large;
        RaftGroup.Builder<Text> builder = alone("n1").stateMachine(singleton);
        builder.importState(singleton);
        RaftGroup<Text> first = start(builder);

        RaftGroup<Text> joined = add(first, member("n2").stateMachine(new Text()));
        get(joined.propose(Words.command("milk")));
        get(first.snapshotNow());

        for (RaftGroup<Text> member : List.of(first, joined)) {
            assertThat(get(member.<String>read(state -> state.text))).isEqualTo(large + "milk");
        }
    }

    @Test
    void theStateIsEncrypted() throws IOException {
        String secret = "jasmine tea";
        member("n1").state(Words::new).importState(loaded(secret));
        members.builder("n2", data).state(Words::new).importState(loaded(secret));

        assertThat(contentOf("n1")).doesNotContain(secret);
        assertThat(contentOf("n2")).contains(secret);
        assertThatThrownBy(members.builder("n1", data).state(Words::new)::start).hasMessageContaining("encrypted");
    }

    private String contentOf(String id) throws IOException {
        StringBuilder content = new StringBuilder();
        for (Path file : StoreDirectory.walk(data.resolve(id))) {
            content.append(Files.isDirectory(file) ? "" : Files.readString(file, ISO_8859_1));
        }
        return content.toString();
    }

    @Test
    void aSecondImportChangesNothing() throws Exception {
        RaftGroup.Builder<Words> builder = alone("n1").state(Words::new);
        builder.importState(loaded("tea"));

        assertThatThrownBy(() -> builder.importState(loaded("milk"))).hasMessageContaining("is not empty");
        assertThatThrownBy(member("n1").diskState(WordStore::new)::start)
                .hasMessageContaining("is that of a state in memory");
        assertThat(wordsOf(start(builder))).isEqualTo(Map.of("drink", "tea"));
    }

    @Test
    @Tag("slow")
    void anImportAfterTheGroupHasRunEmptyNeedsAllDirectoriesMovedAway() throws Exception {
        List<RaftGroup<Words>> empty = members.addresses.keySet().stream()
                .map(id -> start(member(id).state(Words::new)))
                .toList();
        empty.forEach(group -> group.awaitReady(TIMEOUT));
        closeAll();

        assertThatThrownBy(() -> imported("n1", "tea")).hasMessageContaining("do that on all members");

        for (String id : members.addresses.keySet()) {
            Files.move(data.resolve(id), data.resolve(id + "-away"));
        }
        assertThat(wordsOf(add(imported("n1", "tea"), member("n2").state(Words::new))))
                .isEqualTo(Map.of("drink", "tea"));
    }

    @Test
    void wrongSettingsCreateNothing() throws IOException {
        assertThatThrownBy(() -> member("n1").join().state(Words::new).importState(loaded("tea")))
                .hasMessageContaining("remove join()");
        assertThatThrownBy(() -> members.addTo(RaftGroup.builder("n1"))
                        .inMemory()
                        .state(Words::new)
                        .importState(loaded("tea")))
                .hasMessageContaining("inMemory()");
        WordStore store = new WordStore(Files.createDirectory(data.resolve("store")));
        open.add(store::close);
        assertThatThrownBy(() -> member("n1").diskState(WordStore::new).importState(store))
                .hasMessageContaining("use importStore");

        assertThat(data.resolve("n1")).doesNotExist();
    }

    @Test
    void aWriteStateThatThrowsLeavesAnEmptyDirectoryForAnotherAttempt() throws Exception {
        Words broken = loaded("milk");
        broken.writeFailure = new IllegalStateException("planted");

        assertFailsCleanly(member("n1").state(Words::new), broken, broken.writeFailure);

        assertThat(wordsOf(imported("n1", "tea"))).isEqualTo(Map.of("drink", "tea"));
    }

    static Stream<Throwable> failures() {
        return Stream.of(
                new IOException("planted"), new IllegalStateException("planted"), new OutOfMemoryError("planted"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aSnapshotThatThrowsLeavesAnEmptyDirectory(Throwable failure) {
        Text broken = new Text();
        broken.text = "tea ".repeat(50_000);
        broken.writeFailure = failure;

        assertFailsCleanly(member("n1").stateMachine(broken), broken, failure);
    }

    private <M> void assertFailsCleanly(RaftGroup.Builder<M> builder, M broken, Throwable failure) {
        assertThatThrownBy(() -> builder.importState(broken))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("planted")
                .rootCause()
                .isSameAs(failure);
        assertThat(data.resolve("n1")).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void anImportAfterALostDiskIsRejectedAndTheGroupKeepsItsData() throws Exception {
        timing = Members::keepLeader;
        RaftGroup<Words> first = imported("n1", "tea");
        RaftGroup<Words> second = add(first, member("n2").state(Words::new));
        RaftGroup<Words> third = add(first, member("n3").state(Words::new));
        for (RaftGroup<Words> learner : List.of(second, third)) {
            get(first.changeMembers(new MembershipChange.Promote(learner.id())));
        }
        get(Words.propose(first, "drink=milk"));
        get(first.transferLeadership(second.id()));
        first.close();
        StoreDirectory.delete(data.resolve("n1"));

        RaftGroup<Words> again = imported(member("n1"), "tea");

        await(() -> isRejected(again));
        assertThat(again.status().exclusion().orElseThrow().detail()).contains("not the one that they know");
        assertThatThrownBy(again.propose(Words.command("drink=rum"), Duration.ofMillis(200))::join)
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThat(get(Words.propose(second, "drink=water"))).asString(UTF_8).isEqualTo("milk");
    }

    private static boolean isRejected(RaftGroup<?> member) {
        return member.status()
                .exclusion()
                .filter(why -> why.reason() == Exclusion.Reason.REFUSED)
                .isPresent();
    }

    private static void assertServesNothing(RaftGroup<Words> importer) {
        Duration brief = Duration.ofMillis(200);
        assertThatThrownBy(importer.propose(Words.command("drink=rum"), brief)::join)
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> importer.readShared(ReadConsistency.LOCAL, brief, state -> state.words.size()))
                .isInstanceOf(NotAppliedException.class);
    }

    @Test
    @Tag("slow")
    void anImporterWaitsForAllListedMembersOnlyUntilItHasServed() throws Exception {
        imported(member("n1"), "tea").close();
        RaftGroup<Words> first = start(member("n1").state(Words::new));
        start(member("n2").join().state(Words::new));

        await(() -> first.status().exclusion().orElseThrow().detail().contains("waits for n3:"));
        assertServesNothing(first);

        start(member("n3").join().state(Words::new));
        get(Words.propose(first, "drink=milk"));
        closeAll();
        assertThat(wordsOf(start(member("n1").state(Words::new)))).isEqualTo(Map.of("drink", "milk"));
    }

    @Test
    @Tag("slow")
    void anImportAfterALostDiskServesNothingWhileThePeersAreDown() throws Exception {
        RaftGroup<Words> first = imported("n1", "tea");
        RaftGroup<Words> second = add(first, member("n2").state(Words::new));
        get(Words.propose(first, "drink=milk"));
        second.awaitReady(TIMEOUT);
        closeAll();
        StoreDirectory.delete(data.resolve("n1"));

        RaftGroup<Words> again = imported(member("n1"), "tea");
        assertThatThrownBy(() -> again.awaitReady(Duration.ofMillis(200))).hasMessageContaining("waits for n2, n3");
        assertServesNothing(again);

        // A peer that knows nothing does not outweigh one that knows the lost directory.
        start(member("n3").join().state(Words::new));
        start(member("n2").join().state(Words::new));
        await(() -> isRejected(again));
        assertServesNothing(again);
    }
}
