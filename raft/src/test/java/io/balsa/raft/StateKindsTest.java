package io.balsa.raft;

import static io.balsa.raft.internal.storage.directory.StateKind.DISK_STATE;
import static io.balsa.raft.internal.storage.directory.StateKind.REPLICATED_STATE;
import static io.balsa.raft.internal.storage.directory.StateKind.STATE_MACHINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member restarts with another kind of state. It has every acknowledged command then, or does not start and keeps its data. */
@Tag("slow")
class StateKindsTest extends GroupFixture {
    private enum History {
        LOG,
        SNAPSHOT,
        COMPACTED
    }

    private Members members = new Members("n1");
    private History history = History.SNAPSHOT;
    private final List<String> acknowledged = new ArrayList<>();

    private RaftOptions.Builder options(RaftOptions.Builder raft) {
        return history == History.COMPACTED ? raft.compaction(new CompactionPolicy(1 << 30, 1 << 30, 0)) : raft;
    }

    private RaftGroup<?> start(RaftGroup.Builder<Void> builder, StateKind kind) {
        builder.options(this::options);
        return switch (kind) {
            case DISK_STATE -> start(builder.diskState(WordStore::new));
            case STATE_MACHINE -> start(builder.stateMachine(new Lines()));
            default -> start(builder.state(Words::new));
        };
    }

    private RaftGroup<?> start(StateKind kind) {
        return start(members.builder("n1", data), kind);
    }

    private void add(RaftGroup<?> group) throws Exception {
        String word = "w" + acknowledged.size() + "=1";
        get(group.propose(Words.command(word)));
        acknowledged.add(word);
    }

    /** The commands after the snapshot belong to a session that was opened before it. */
    private void fill(RaftGroup<?> group) throws Exception {
        add(group);
        if (history != History.LOG) {
            get(group.snapshotNow());
        }
        await(() -> history != History.COMPACTED || group.status().firstIndex() > 1);
        add(group);
    }

    private void write(StateKind kind) throws Exception {
        try (RaftGroup<?> group = start(kind)) {
            fill(group);
        }
    }

    private static List<String> wordsOf(Object state) {
        if (state instanceof Words words) {
            return words.words.entrySet().stream().map(Object::toString).toList();
        }
        return state instanceof WordStore store
                ? List.copyOf(store.words)
                : ((Lines) state).text.lines().toList();
    }

    private void assertWhole(RaftGroup<?> group) throws Exception {
        add(group);
        assertThat(get(group.read(StateKindsTest::wordsOf))).isEqualTo(acknowledged);
    }

    private void assertWhole(StateKind kind) throws Exception {
        try (RaftGroup<?> group = start(kind)) {
            assertWhole(group);
        }
    }

    private Path record() {
        return data.resolve("n1/state-kind");
    }

    @ParameterizedTest
    @CsvSource({
        "REPLICATED_STATE, DISK_STATE,       LOG",
        "REPLICATED_STATE, DISK_STATE,       SNAPSHOT",
        "REPLICATED_STATE, STATE_MACHINE,    LOG",
        "REPLICATED_STATE, STATE_MACHINE,    SNAPSHOT",
        "STATE_MACHINE,    REPLICATED_STATE, SNAPSHOT",
        "STATE_MACHINE,    DISK_STATE,       LOG",
        "STATE_MACHINE,    DISK_STATE,       SNAPSHOT",
        "STATE_MACHINE,    REPLICATED_STATE, LOG",
        "DISK_STATE,       REPLICATED_STATE, LOG",
        "DISK_STATE,       STATE_MACHINE,    LOG"
    })
    void theLogRebuildsTheState(StateKind from, StateKind to, History written) throws Exception {
        history = written;
        write(from);
        assertWhole(to);
        write(to);
        assertWhole(to);
        assertThat(StoppedGroup.hasStoreOrSharedLog(data.resolve("n1")))
                .as("a recovery copies the store")
                .isEqualTo(to == DISK_STATE);
    }

    /** Directories of earlier versions have no record. */
    @ParameterizedTest
    @CsvSource({
        "REPLICATED_STATE, DISK_STATE,       COMPACTED, true,  a ReplicatedState",
        "REPLICATED_STATE, DISK_STATE,       COMPACTED, false, a state in memory",
        "REPLICATED_STATE, STATE_MACHINE,    COMPACTED, true,  a ReplicatedState",
        "STATE_MACHINE,    DISK_STATE,       COMPACTED, true,  a StateMachine",
        "STATE_MACHINE,    REPLICATED_STATE, COMPACTED, true,  a StateMachine",
        "DISK_STATE,       REPLICATED_STATE, SNAPSHOT,  true,  a DiskState",
        "DISK_STATE,       REPLICATED_STATE, COMPACTED, false, a DiskState",
        "DISK_STATE,       STATE_MACHINE,    SNAPSHOT,  false, a DiskState",
        "DISK_STATE,       STATE_MACHINE,    COMPACTED, true,  a DiskState"
    })
    void anyOtherChangeIsRejected(StateKind from, StateKind to, History written, boolean hasRecord, String former)
            throws Exception {
        history = written;
        write(from);
        if (!hasRecord) {
            Files.deleteIfExists(record());
        }
        String[] files = data.resolve("n1").toFile().list();

        assertThatThrownBy(() -> start(to))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("is that of " + former, "with its former kind of state");
        assertThat(data.resolve("n1").toFile().list()).containsExactlyInAnyOrder(files);
        assertWhole(from);
    }

    @Test
    void aRollingChangeToAStoreKeepsEveryCommandAndCanBeRolledBack() throws Exception {
        members = new Members("n1", "n2", "n3");
        List<RaftGroup<?>> group = new ArrayList<>();
        members.addresses.keySet().forEach(id -> group.add(start(members.builder(id, data), REPLICATED_STATE)));
        for (RaftGroup<?> member : group) {
            assertWhole(member);
            get(member.snapshotNow());
        }
        add(group.get(0));
        for (StateKind kind : List.of(DISK_STATE, REPLICATED_STATE)) {
            for (int i = 0; i < group.size(); i++) {
                group.get(i).close();
                group.set(i, start(members.builder("n" + (i + 1), data), kind));
                assertWhole(group.get(i));
            }
        }
    }

    @Test
    void aStoreWithoutASnapshotIsFollowedByAnyKind() throws Exception {
        write(STATE_MACHINE);
        assertWhole(DISK_STATE);
        assertWhole(REPLICATED_STATE);
        assertWhole(STATE_MACHINE);
    }

    @Test
    void aMachineThatWrapsAReplicatedStateSharesItsSnapshots() throws Exception {
        for (int round = 0; round < 2; round++) {
            StateMachine wrapped = new ReplicatedStateMachine<>(Words::new);
            StateMachine wrapper = (StateMachine) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {StateMachine.class},
                    (proxy, method, arguments) -> method.invoke(wrapped, arguments));
            try (RaftGroup<?> group = start(members.builder("n1", data).stateMachine(wrapper))) {
                fill(group);
            }
            assertWhole(REPLICATED_STATE);
        }
    }

    @Test
    void aHostChecksEachOfItsGroups() throws Exception {
        RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data)
                .encryption("ab".repeat(32))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        try (RaftGroup<Words> group = host.start("teas", Words::new)) {
            fill(group);
        }
        try (RaftGroup<?> group = host.startMachine("teas", new Lines())) {
            assertWhole(group);
        }
        try (RaftGroup<?> group = host.startOnDisk("teas", WordStore::new)) {
            assertWhole(group);
            get(group.snapshotNow());
        }
        assertThatThrownBy(() -> host.start("teas", Words::new)).hasMessageContaining("that of a DiskState");
    }

    @ParameterizedTest
    @CsvSource({"DISK_STATE, STATE_MACHINE", "REPLICATED_STATE, DISK_STATE"})
    void aNewMemberOfAnotherKindSaysWhyItDoesNotCatchUp(StateKind ofLeader, StateKind own) throws Exception {
        history = History.COMPACTED;
        RaftGroup<?> leader = start(ofLeader);
        fill(leader);
        members.addresses.putAll(new Members("n2").addresses);
        try (CapturedWarnings warnings = new CapturedWarnings();
                RaftGroup<?> other = start(members.builder("n2", data).join(), own)) {
            get(leader.changeMembers(new MembershipChange.AddLearner(other.id(), members.addresses.get("n2"))));
            await(() -> warnings.messages().toString().contains("give all members the same kind of state"));
            assertThat(other.status().lastApplied()).isZero();
        }
        assertWhole(start(members.builder("n2", data).join(), ofLeader));
    }

    @Test
    void aCorruptRecordNamesItsFileAndIsWrittenAgain() throws Exception {
        write(STATE_MACHINE);
        Files.writeString(record(), Files.readString(record()).replace("MACHINE", "MACHINF"));
        assertThatThrownBy(() -> start(STATE_MACHINE)).hasMessageContainingAll(record().toString(), "delete the file");

        Files.delete(record());
        assertWhole(STATE_MACHINE);
        assertThat(record()).exists();
    }

    /** Takes any bytes for its snapshot. */
    private static final class Lines implements StateMachine {
        private String text = "";
        private long index;

        @Override
        public byte[] apply(LogEntry entry) {
            index = entry.index();
            if (entry.type() == EntryType.COMMAND) {
                text += new String(entry.payload(), UTF_8) + "\n";
            }
            return new byte[0];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(text.getBytes(UTF_8));
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            return new Cut(index, text);
        }

        @Override
        public void restore(InputStream input) throws IOException {
            text = new String(input.readAllBytes(), UTF_8);
        }
    }

    private record Cut(long index, String text) implements StateMachine.Snapshot {
        @Override
        public void writeTo(OutputStream output) throws IOException {
            output.write(text.getBytes(UTF_8));
        }

        @Override
        public void close() {}
    }
}
