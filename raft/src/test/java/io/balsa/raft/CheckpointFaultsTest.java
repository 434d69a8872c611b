package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.ReadConsistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A checkpoint that is corrupt, fails or hangs harms no other member, in a single group and on hosts of many. */
@Tag("slow")
class CheckpointFaultsTest extends GroupFixture {
    private static final int INTERVAL_BYTES = 100_000;

    enum Fault {
        NONE,
        FAILS,
        FAILS_TO_VERIFY,
        FAILS_TO_OPEN,
        LACKS_WRITES,
        COPY_HANGS,
        VERIFY_HANGS,
        RESTORE_FAILS,
        RESTORE_HANGS
    }

    private final Members members = new Members("n1", "n2", "n3");
    private final List<String> written = new ArrayList<>();
    private final Member first = new Member("n1");
    private final Member second = new Member("n2");
    private final Member third = new Member("n3");

    private final class Member {
        private final String id;
        private final CountDownLatch gate = newGate();
        private final AtomicBoolean isOpen = new AtomicBoolean();
        private volatile Fault fault = Fault.NONE;
        private volatile boolean hangs;
        private RaftGroup<Store> group;
        private RaftGroup<WordStore> neighbor;
        private AutoCloseable process;

        Member(String id) {
            this.id = id;
        }

        void launch(boolean isHosted) {
            if (isHosted) {
                RaftGroups host = members.addTo(RaftGroups.builder(id))
                        .dataDirectory(data.resolve(id))
                        .balanceLeaders(false)
                        .requestTimeout(TIMEOUT)
                        .options(CheckpointFaultsTest::options)
                        .open();
                open.add(host);
                process = host;
                group = host.startOnDisk("a", Store::new);
                neighbor = host.startOnDisk("b", WordStore::new);
            } else {
                group = start(members.builder(id, data)
                        .options(CheckpointFaultsTest::options)
                        .diskState(Store::new));
                process = group;
            }
        }

        String problem() {
            return group.health().findingsOf(group.id()).stream()
                    .filter(finding -> finding.part().equals("checkpoint"))
                    .map(Health.Finding::detail)
                    .findFirst()
                    .orElse("");
        }

        ClientResponse backUp() throws Exception {
            return get(group.node().submit(ClientRequest.SnapshotPart.FIRST));
        }

        List<String> localWords() throws Exception {
            return get(group.read(ReadConsistency.LOCAL, store -> List.copyOf(store.words)));
        }

        void recover() {
            fault = Fault.NONE;
            gate.countDown();
        }

        private void hangIf(Fault hanging) throws InterruptedException {
            if (fault == hanging) {
                hangs = true;
                gate.await();
            }
        }

        private final class Store extends WordStore {
            Store(Path path) throws Exception {
                super(path);
                if (!path.endsWith("store")) {
                    hangIf(Fault.RESTORE_HANGS);
                    if (fault == Fault.RESTORE_FAILS) {
                        throw new IOException("unknown format");
                    }
                }
                assertThat(isOpen.getAndSet(true)).as("another store is open").isFalse();
            }

            @Override
            public void checkpoint(Path target) throws IOException {
                super.checkpoint(target);
                switch (fault) {
                    case FAILS -> throw new IOException("Input/output error");
                    case FAILS_TO_VERIFY -> Files.createFile(target.resolve("corrupt"));
                    case FAILS_TO_OPEN -> Files.writeString(target.resolve("words"), "garbage");
                    case LACKS_WRITES -> Files.delete(target.resolve("words"));
                    default -> {}
                }
            }

            @Override
            public Optional<View> checkpointView() {
                String frozen = HexFormat.of().formatHex(position()) + "\n" + String.join("\n", words);
                return fault != Fault.COPY_HANGS
                        ? Optional.empty()
                        : Optional.of(target -> {
                            hangIf(Fault.COPY_HANGS);
                            Files.writeString(Files.createDirectory(target).resolve("words"), frozen);
                        });
            }

            @Override
            public void verifyCheckpoint(Path checkpoint) throws Exception {
                hangIf(Fault.VERIFY_HANGS);
                if (Files.exists(checkpoint.resolve("corrupt"))) {
                    throw new IOException("checksum mismatch");
                }
            }

            @Override
            public void close() {
                isOpen.set(false);
            }
        }
    }

    private static RaftOptions.Builder options(RaftOptions.Builder raft) {
        return Members.keepLeader(raft)
                .handoverTimeout(Duration.ZERO)
                .compaction(new CompactionPolicy(INTERVAL_BYTES, 1 << 30, 0));
    }

    private void startAll(boolean isHosted) throws Exception {
        List.of(first, second, third).forEach(member -> member.launch(isHosted));
        write();
        lead(first);
        if (isHosted) {
            List.of(second, third).forEach(member -> member.neighbor.awaitReady(TIMEOUT));
            get(first.neighbor.transferLeadership(NodeId.of(first.id)));
        }
        assertAllHaveAllWrites();
    }

    /** Leaves the third member stopped, behind the start of both other logs. */
    private void startWithLaggard(boolean isHosted) throws Exception {
        startAll(isHosted);
        get(third.group.snapshotNow());
        third.process.close();
        compact(first, second);
    }

    private void lead(Member member) throws Exception {
        get(member.group.transferLeadership(NodeId.of(member.id)));
    }

    private void write() throws Exception {
        write("word" + written.size());
    }

    private void write(String word) throws Exception {
        get(first.group.propose(word.getBytes(UTF_8)));
        written.add(word);
        if (first.neighbor != null) {
            get(first.neighbor.propose(word.getBytes(UTF_8)));
        }
    }

    private void compact(Member... those) {
        long lastIndex = first.group.status().commitIndex();
        await(() -> {
            write("x".repeat(INTERVAL_BYTES));
            return Stream.of(those).allMatch(member -> member.group.status().firstIndex() > lastIndex + 1);
        });
    }

    private void assertAllHaveAllWrites() {
        for (Member member : List.of(first, second, third)) {
            await(() -> member.localWords().equals(written));
            assertThat(member.group.halted()).isNotDone();
        }
    }

    static Stream<Arguments> badCheckpoints() {
        return Stream.of(false, true)
                .flatMap(isHosted -> Stream.of(
                        Arguments.of(isHosted, Fault.FAILS, "can't make a checkpoint"),
                        Arguments.of(isHosted, Fault.FAILS_TO_VERIFY, "checksum mismatch"),
                        Arguments.of(isHosted, Fault.FAILS_TO_OPEN, "n3 can't open its checkpoint"),
                        Arguments.of(isHosted, Fault.LACKS_WRITES, "n3 can't open its checkpoint")));
    }

    @ParameterizedTest
    @MethodSource("badCheckpoints")
    void aFollowerKeepsItsStoreAndCatchesUpFromAnotherMember(boolean isHosted, Fault fault, String problem)
            throws Exception {
        first.fault = fault;
        startWithLaggard(isHosted);
        third.launch(isHosted);
        await(() -> first.problem().contains(problem));
        write();
        assertThat(third.localWords()).startsWith("word0");

        assertAllHaveAllWrites();
        assertThat(second.problem() + third.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerThatOpensNoCheckpointBlamesOnlyOneLeader(boolean isHosted) throws Exception {
        startWithLaggard(isHosted);
        third.fault = Fault.RESTORE_FAILS;
        second.fault = Fault.FAILS_TO_OPEN;
        third.launch(isHosted);
        await(() -> !first.problem().isEmpty());

        await(() -> third.problem().contains("IllegalArgumentException"));
        second.recover();
        await(() -> third.problem().contains("unknown format"));
        assertThat(second.problem()).isEmpty();

        third.recover();
        assertAllHaveAllWrites();
        await(() -> third.problem().isEmpty());
    }

    static Stream<Arguments> hangs() {
        return Stream.of(false, true)
                .flatMap(isHosted -> Stream.of(Fault.COPY_HANGS, Fault.VERIFY_HANGS, Fault.RESTORE_HANGS)
                        .map(fault -> Arguments.of(isHosted, fault)));
    }

    @ParameterizedTest
    @MethodSource("hangs")
    @Tag("full")
    void writesContinueWhileACatchUpHangs(boolean isHosted, Fault fault) throws Exception {
        Member sick = fault == Fault.RESTORE_HANGS ? third : first;
        sick.fault = fault;
        startWithLaggard(isHosted);
        third.launch(isHosted);
        await(() -> sick.hangs);
        write();
        get(first.group.snapshotNow());
        if (isHosted) {
            assertThat(get(third.neighbor.<List<String>>read(store -> List.copyOf(store.words))))
                    .isEqualTo(written);
        }
        sick.recover();
        assertAllHaveAllWrites();
    }

    static Stream<Arguments> backups() {
        return Stream.of(false, true)
                .flatMap(isHosted -> Stream.of(false, true).map(isLeader -> Arguments.of(isHosted, isLeader)));
    }

    @ParameterizedTest
    @MethodSource("backups")
    void onlyTheBackupFailsOrWaitsAndTheLogIsCompacted(boolean isHosted, boolean isLeader) throws Exception {
        startAll(isHosted);
        Member sick = isLeader ? first : second;
        sick.fault = Fault.FAILS;
        assertThat(sick.backUp()).asString().contains("Input/output error");
        assertThat(sick.problem()).isEmpty();
        sick.fault = Fault.FAILS_TO_VERIFY;
        assertThat(sick.backUp()).asString().contains("its checkpoint is corrupt");
        assertThat(sick.problem()).contains("checksum mismatch");
        await(() -> sick.group
                .leader()
                .filter(leader -> !leader.equals(sick.group.id()))
                .isPresent());
        compact(sick);

        sick.fault = Fault.COPY_HANGS;
        CompletableFuture<ClientResponse> backup = sick.group.node().submit(ClientRequest.SnapshotPart.FIRST);
        await(() -> sick.hangs);
        compact(sick);
        assertAllHaveAllWrites();
        sick.recover();
        assertThat(get(backup)).isInstanceOf(ClientResponse.SnapshotPart.class);
        assertThat(sick.problem()).isEmpty();
    }
}
