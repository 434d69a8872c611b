package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.log.SegmentedLogStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What an open data directory notices of deleted files, and what it can still do without them. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Chronicle, and a handle that follows a moved directory")
class RestartFilesTest {
    private static final NodeId N1 = NodeId.of("n1");

    @TempDir
    Path temporary;

    private Path data;
    private DataDirectory directory;
    private LogStorage log;
    private SnapshotStorage snapshots;

    private void open(LogStorageKind kind) {
        data = temporary.resolve("data");
        directory = DataDirectory.openByName(data, "orders", N1);
        log = directory.openLog(kind);
        snapshots = directory.openSnapshots();
    }

    /** Entry 1 is in a segment of an earlier run, entry 2 in a complete segment, and entry 3 in the current one. */
    private void openWithThreeSegments(LogStorageKind kind) {
        open(kind);
        append();
        close();
        open(kind);
        append();
        appendToNewSegment();
    }

    @AfterEach
    void close() {
        log.close();
        directory.close();
    }

    private void append() {
        log.append(List.of(new LogEntry(log.lastIndex() + 1, 1, EntryType.COMMAND, 0, new byte[] {7})));
        log.sync();
    }

    private void appendToNewSegment() {
        ((SegmentedLogStorage) log).endSegment();
        append();
    }

    private Path snapshot() throws IOException {
        try (SnapshotStorage.Writing writing =
                snapshots.write(new SnapshotMetadata(log.lastIndex(), 1, 0, Configuration.of(List.of(N1))))) {
            writing.publish();
        }
        snapshots.deleteOlder();
        return SnapshotFiles.list(data.resolve("snapshots"), "*").get(0);
    }

    private List<Path> logFiles() throws IOException {
        return SnapshotFiles.list(data.resolve("log"), "{*.segment,*.cq4,mark}");
    }

    @ParameterizedTest
    @EnumSource
    void eachFileIsMissedUntilItIsBack(LogStorageKind kind) throws IOException {
        openWithThreeSegments(kind);
        List<Path> files = new ArrayList<>(logFiles());
        assertThat(files).hasSize(4);
        files.addAll(List.of(data.resolve("node.properties"), data.resolve("hard-state")));
        for (Path file : files) {
            Path away = Files.move(file, temporary.resolve("away"));
            assertThat(directory.checkFiles()).contains(file);
            Files.move(away, file);
            assertThat(directory.checkFiles()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, true", "3, true"})
    void aCopyIsNoSubstituteForAFileThatIsBeingWritten(int number, boolean isLost) throws IOException {
        openWithThreeSegments(LogStorageKind.SEGMENT);
        Path file = logFiles().get(number);
        Files.move(Files.copy(file, temporary.resolve("copy")), file, StandardCopyOption.REPLACE_EXISTING);

        assertThat(directory.checkFiles().isPresent()).isEqualTo(isLost);
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedLogIsStillReadWrittenAndCompacted(LogStorageKind kind) throws IOException {
        openWithThreeSegments(kind);
        StoreDirectory.delete(data);
        appendToNewSegment();
        StoreDirectory.delete(data);

        assertThat(log.read(1, 4, Long.MAX_VALUE)).map(LogEntry::index).containsExactly(1L, 2L, 3L, 4L);
        log.truncatePrefix(3);
        assertThat(log.firstIndex()).isEqualTo(3);
        assertThat(directory.checkFiles()).contains(data.resolve("log/mark"));
    }

    @Test
    void aDeletedDirectoryTakesVotesAndSnapshotsButNeverStartsWithThem() throws IOException {
        openWithThreeSegments(LogStorageKind.SEGMENT);
        HardStateStorage votes = directory.openHardState();
        StoreDirectory.delete(data);

        votes.save(new HardState(2, Optional.of(N1)));
        assertThat(directory.checkFiles()).isPresent();
        assertThat(snapshot()).exists();

        close();
        open(LogStorageKind.SEGMENT);
        assertThat(directory.openHardState().load()).isEqualTo(HardState.INITIAL);
        assertThat(snapshots.latest()).isEmpty();
    }

    @Test
    void aMovedDirectoryIsNotCreatedAgain() throws IOException {
        openWithThreeSegments(LogStorageKind.SEGMENT);
        Files.move(data, temporary.resolve("moved"));

        assertThat(directory.checkFiles()).isPresent();
        assertThatThrownBy(this::appendToNewSegment).isInstanceOf(StorageException.class);
        assertThat(data).doesNotExist();
    }

    @Test
    void theDirectoryOfAReplicaIsCreatedAgainOnlyIfItsLogWasDeleted() throws IOException {
        open(LogStorageKind.SEGMENT);
        Path path = temporary.resolve("group-a");
        try (DataDirectory replica = DataDirectory.openOfGroup(path, "orders", N1)) {
            replica.setLogOwner(directory);
            Files.move(path, temporary.resolve("moved"));
            assertThat(replica.checkFiles()).isPresent();
            assertThat(path).doesNotExist();

            StoreDirectory.delete(data);
            assertThat(replica.checkFiles()).isPresent();
            assertThat(path).isDirectory();
        }
    }

    @Test
    void aClosedDirectoryIsNotCreatedAgain() throws IOException {
        open(LogStorageKind.SEGMENT);
        directory.close();
        StoreDirectory.delete(data);

        assertThat(directory.checkFiles()).isPresent();
        assertThat(data).doesNotExist();
    }

    @Test
    void aSnapshotIsNeededOnceTheLogIsCompactedAndUntilTheNextOne() throws IOException {
        openWithThreeSegments(LogStorageKind.SEGMENT);
        Path file = snapshot();
        Files.delete(file);
        assertThat(directory.checkFiles()).isEmpty();

        log.truncatePrefix(3);
        assertThat(directory.checkFiles()).contains(file);
        assertThat(snapshots.open(snapshots.latest().orElseThrow())).isEmpty();
        assertThat(directory.checkFiles()).contains(file);

        assertThat(snapshot()).as("one of the same state").isEqualTo(file);
        Files.delete(file);
        assertThat(snapshot()).as("also if no transfer has missed it").isEqualTo(file);
        assertThat(directory.checkFiles()).isEmpty();
    }

    @Test
    void aStoreIsMissedOnlyIfItHadFilesAndIsNotBeingReplaced() throws IOException {
        openWithThreeSegments(LogStorageKind.SEGMENT);
        Path store = Files.createDirectories(data.resolve("state/store"));
        snapshot();
        log.truncatePrefix(3);
        assertThat(directory.checkFiles()).isEmpty();

        Files.createFile(store.resolve("table"));
        snapshot();
        Path replaced = Files.move(store, store.resolveSibling("replaced"));
        assertThat(directory.checkFiles()).isEmpty();

        StoreDirectory.delete(replaced);
        assertThat(directory.checkFiles()).contains(store);
        Files.createFile(Files.createDirectory(store).resolve("journal"));
        assertThat(directory.checkFiles()).contains(store);
        Files.createFile(store.resolve("table"));
        assertThat(directory.checkFiles()).isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void compactionsBesideTheCheckLoseNoFile(LogStorageKind kind) throws Exception {
        open(kind);
        FutureTask<Void> compactions = new FutureTask<>(() -> {
            for (int round = 0; round < 40; round++) {
                appendToNewSegment();
                snapshot();
                log.truncatePrefix(log.lastIndex() + round % 2);
            }
            return null;
        });
        new Thread(compactions).start();
        Set<Path> missed = new HashSet<>();
        while (!compactions.isDone()) {
            directory.checkFiles().ifPresent(missed::add);
        }
        compactions.get();

        assertThat(missed).isEmpty();
        assertThat(directory.checkFiles()).isEmpty();
    }
}
