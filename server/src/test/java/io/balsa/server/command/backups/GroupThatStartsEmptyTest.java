package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.GroupSetup;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.port.DiskState;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.Command;
import io.balsa.typed.Schema;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A nightly job keeps the last backup of a group that has lost all its data, and replaces all others. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class GroupThatStartsEmptyTest extends BackupsOfGroups {
    private static final Schema<Total> SCHEMA = Schema.of(Total::new, Add.class);
    private static final List<String> ONE = List.of("n1");

    private Path nightly;

    private static final class Total {
        long sum;
    }

    private record Add() implements Command<Total, Long> {
        @Override
        public Long apply(Total total) {
            return ++total.sum;
        }
    }

    private static final class Count implements ReplicatedState {
        private int count;

        @Override
        public byte[] apply(byte[] command) {
            count++;
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(count);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            count = input.readInt();
        }
    }

    /** Stores only its position. */
    private static final class Store implements DiskState {
        private final Path directory;
        private byte[] position;

        Store(Path directory) throws IOException {
            this.directory = directory;
            position = Files.exists(fileIn(directory)) ? Files.readAllBytes(fileIn(directory)) : null;
        }

        private static Path fileIn(Path directory) {
            return directory.resolve("position");
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<DiskState.Command> commands, byte[] newPosition) {
            position = newPosition;
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void sync() throws IOException {
            checkpoint(directory);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.write(fileIn(Files.createDirectories(target)), position);
        }

        @Override
        public void close() {}
    }

    enum State {
        BYTES,
        TYPED,
        DISK;

        RaftGroup<?> start(RaftGroup.Builder<Void> member) {
            return switch (this) {
                case BYTES -> member.state(Count::new).start();
                case TYPED -> SCHEMA.setUp(member).start();
                case DISK -> member.diskState(Store::new).start();
            };
        }

        GroupSetup setUp(GroupSetup replica) {
            return switch (this) {
                case BYTES -> replica.state(Count::new);
                case TYPED -> SCHEMA.setUp(replica);
                case DISK -> replica.diskState(Store::new);
            };
        }

        void write(RaftGroup<?> group) {
            if (this == TYPED) {
                SCHEMA.attach(group).call(new Add());
            } else {
                group.call(new byte[1]);
            }
        }
    }

    @BeforeEach
    void createDirectory() throws IOException {
        nightly = Files.createDirectory(temporary.resolve("nightly")).resolve("teas.backup");
    }

    private RaftGroup<?> startAll(State state, String disks, List<String> ids) {
        return ids.stream()
                .<RaftGroup<?>>map(id -> keep(state.start(member(disks, id, ids))))
                .toList()
                .getFirst();
    }

    private RaftGroups openAll(State state, String disks, List<String> ids) {
        return ids.stream()
                .map(id -> host(disks, id, ids, state::setUp))
                .toList()
                .getFirst();
    }

    /** Writes until neither index, term nor time can tell the group from the one in the nightly backup. */
    private void outgrow(State state, RaftGroup<?> group, List<String> ids, String... options) throws Exception {
        SnapshotMetadata former = BackupFile.open(nightly).metadata();
        Path probe = temporary.resolve("probe");
        Callable<Boolean> hasOutgrown = () -> {
            state.write(group);
            save(probe, ids, options).succeeded();
            SnapshotMetadata now = BackupFile.open(probe).metadata();
            if (now.term() < former.term()) {
                NodeId next = now.configuration().voters().get((int) (now.index() % ids.size()));
                // A failed transfer is tried again in the next round.
                group.transferLeadership(next).exceptionally(_ -> null).join();
            }
            return now.index() > former.index()
                    && now.term() >= former.term()
                    && now.timeMillis() >= former.timeMillis();
        };
        await().until(hasOutgrown);
    }

    private void assertKeptOnce(byte[] former) {
        assertThat(nightly.getParent().toFile().list()).containsExactlyInAnyOrder("teas.backup", "teas.backup.kept-1");
        assertThat(nightly.resolveSibling("teas.backup.kept-1")).hasBinaryContent(former);
    }

    @ParameterizedTest
    @CsvSource({
        "BYTES, n1 n2 n3, n1 n2 n3, true",
        "BYTES, n1, n1, false",
        "BYTES, n1, m1, true",
        "TYPED, n1, n1, true",
        "DISK, n1, n1, true"
    })
    void theBackupOfALostGroupIsKept(State state, String before, String after, boolean hasDisks) throws Exception {
        List<String> lost = List.of(before.split(" "));
        state.write(startAll(state, hasDisks ? "lost" : "", lost));
        save(nightly, lost.subList(0, 1)).succeeded();
        byte[] former = Files.readAllBytes(nightly);
        closeAll();

        List<String> ids = List.of(after.split(" "));
        outgrow(state, startAll(state, hasDisks ? "empty" : "", ids), ids);

        assertThat(save(nightly, List.of(ids.getLast())).err()).contains("teas.backup.kept-1", "a loss of data");
        assertThat(save(nightly, ids.subList(0, 1)).err()).isEmpty();
        assertKeptOnce(former);
    }

    @ParameterizedTest
    @CsvSource({
        "BYTES, n1 n2 n3, disks are lost, java",
        "TYPED, n1, disks are lost, command",
        "DISK, n1, group is deleted, java",
        "BYTES, n1, group is deleted, command"
    })
    void theBackupOfALostGroupIsKeptOnHosts(State state, String hosts, String loss, String entry) throws Exception {
        List<String> ids = List.of(hosts.split(" "));
        RaftGroups host = openAll(state, "lost", ids);
        host.create("teas", ids).join();
        state.write(replica(host, "teas", Object.class));
        host.backup(nightly.getParent()).join();
        byte[] former = Files.readAllBytes(nightly);
        if (loss.equals("group is deleted")) {
            host.delete("teas").join();
        } else {
            closeAll();
            host = openAll(state, "empty", ids);
        }
        host.create("teas", ids).join();
        outgrow(state, replica(host, "teas", Object.class), ids, "--group=teas");

        for (int night = 0; night < 2; night++) {
            if (entry.equals("java")) {
                host.backup(nightly.getParent()).join();
            } else {
                save(nightly.getParent(), ids, "--all-groups").succeeded();
            }
        }
        assertKeptOnce(former);
    }

    @Test
    void aGroupThatRestartsAndReplacesAllItsMembersReplacesItsBackup() throws Exception {
        State.BYTES.write(startAll(State.BYTES, "disk", ONE));
        save(nightly, ONE).succeeded();
        closeAll();
        RaftGroup<?> first = startAll(State.BYTES, "disk", ONE);
        State.BYTES.write(first);
        save(nightly, ONE).succeeded();

        RaftGroup<?> second =
                keep(State.BYTES.start(member("disk", "n2", List.of("n1", "n2")).join()));
        first.changeMembers(new MembershipChange.AddLearner(second.id(), address("n2")))
                .join();
        second.awaitReady(TestTimeouts.DEFAULT);
        first.changeMembers(new MembershipChange.Promote(second.id())).join();
        first.transferLeadership(second.id()).join();
        second.changeMembers(new MembershipChange.Remove(first.id())).join();
        save(nightly, List.of("n2")).succeeded();

        assertThat(BackupFile.open(nightly).metadata().configuration().members())
                .containsExactly(second.id());
        assertThat(nightly.getParent().toFile().list()).containsExactly("teas.backup");
    }

    @Test
    void aGroupThatMovesToAnotherHostReplacesItsBackup() throws Exception {
        RaftGroups host = openAll(State.BYTES, "disk", List.of("n1", "n2"));
        host.create("teas", ONE).join();
        State.BYTES.write(replica(host, "teas", Object.class));
        host.backup(nightly.getParent()).join();

        host.move("teas", "n1", "n2").join();
        host.backup(nightly.getParent()).join();

        assertThat(BackupFile.open(nightly).origin().nodeId()).isEqualTo("n2");
        assertThat(nightly.getParent().toFile().list()).containsExactly("teas.backup");
    }
}
