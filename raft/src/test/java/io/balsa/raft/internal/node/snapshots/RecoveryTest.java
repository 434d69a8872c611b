package io.balsa.raft.internal.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The message of a node that can't start because the snapshot before its log is damaged. */
class RecoveryTest {
    private static final long INDEX = 30;

    @TempDir
    Path directory;

    private final LogStorage log = new MemoryLogStorage();

    @BeforeEach
    void dropWhatTheSnapshotHolds() {
        log.reset(INDEX + 1);
    }

    private Path writeSnapshot() throws IOException {
        return writeSnapshot(1000);
    }

    private Path writeSnapshot(int bytes) throws IOException {
        SnapshotMetadata metadata = new SnapshotMetadata(INDEX, 1, 1, Configuration.of(List.of(NodeId.of("n1"))));
        try (SnapshotStorage snapshots = FileSnapshotStorage.open(directory);
                SnapshotStorage.Writing writing = snapshots.write(metadata)) {
            writing.output().write(new byte[bytes]);
            writing.publish();
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            return files.iterator().next();
        }
    }

    private static void damage(Path file, int position) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[position < 0 ? content.length + position : position] ^= 1;
        Files.write(file, content);
    }

    private void assertRefused(String... parts) {
        try (SnapshotStorage snapshots = FileSnapshotStorage.open(directory)) {
            assertThatThrownBy(() -> Recovery.recover(Optional.of(snapshots), log, new TestMachine()))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContainingAll(parts)
                    .hasMessageContaining("balsa data discard");
        }
    }

    /** The end of a snapshot is looked at when its directory is opened. */
    @Test
    @Tag("case-32")
    void aSnapshotThatIsDamagedAtItsEndIsNamedAndNotMissing() throws IOException {
        Path file = writeSnapshot();
        damage(file, -1);
        assertRefused("the log begins at entry 31", file.toString(), "the checksum of its trailer does not match");
        // The file has another name by now.
        assertThat(file).doesNotExist();
        assertRefused("the log begins at entry 31", file + ".damaged-1");
    }

    @Test
    @Tag("case-32")
    void aSnapshotThatIsDamagedWithinIsNamed() throws IOException {
        Path file = writeSnapshot();
        damage(file, 500);
        assertRefused(file + " at position ", "the checksum of block 0 does not match");
    }

    @Test
    void whereSnapshotsShouldBeIsSaidWhenThereIsNone() {
        assertRefused("no whole snapshot of the entries before in " + directory);
    }

    /** A run that ended before the log was reset leaves such a directory, and so did restoring a backup in earlier versions. */
    @ParameterizedTest
    @ValueSource(longs = {0, 20})
    @Tag("case-99")
    void noDamageToASnapshotBeyondTheLogLeadsToAnEarlierState(long lastOfLog) throws IOException {
        LogStorage shortLog = new MemoryLogStorage();
        for (long index = 1; index <= lastOfLog; index++) {
            shortLog.append(List.of(new LogEntry(index, 1, EntryType.NO_OP, 1, new byte[0])));
        }
        Path file = writeSnapshot(10);
        byte[] whole = Files.readAllBytes(file);
        for (int position = 0; position < whole.length; position++) {
            byte[] damaged = whole.clone();
            damaged[position] ^= (byte) (1 << position % 8);
            Files.write(file, damaged);
            for (int start = 0; start < 2; start++) {
                try (SnapshotStorage snapshots = FileSnapshotStorage.open(directory)) {
                    assertThatThrownBy(() -> Recovery.recover(Optional.of(snapshots), shortLog, new TestMachine()))
                            .as("byte %d, start %d", position, start)
                            .isInstanceOf(StorageException.class)
                            .hasMessageContainingAll(file.toString(), "restore that again");
                }
            }
            Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".damaged-1"));
        }
    }

    @Test
    @Tag("case-99")
    void aNewClusterWithoutItsStateDoesNotBeginEmpty() throws IOException {
        NodeId node = NodeId.of("n1");
        Path data = directory.resolve("data");
        DirectoryOfNewCluster.create(
                data,
                "orders",
                node,
                new SnapshotMetadata(INDEX, 1, 1, Configuration.of(List.of(node))),
                EncryptionKeys.NONE,
                state -> state.write(new byte[1000]));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(data.resolve("snapshots"))) {
            Files.delete(files.iterator().next());
        }
        try (DataDirectory opened = DataDirectory.open(data, "orders", node);
                LogStorage made = opened.openLog();
                SnapshotStorage snapshots = opened.openSnapshots()) {
            assertThatThrownBy(() -> Recovery.recover(Optional.of(snapshots), made, new TestMachine()))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("the log begins at entry 31");
        }
    }
}
