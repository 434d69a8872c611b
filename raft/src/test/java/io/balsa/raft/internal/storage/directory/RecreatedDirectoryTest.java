package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.internal.storage.log.EncryptedLogStorage;
import io.balsa.raft.internal.storage.log.SegmentedLogStorage;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.DivergenceFile;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the next start makes of a directory that was deleted while its node ran. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Chronicle, and a handle that follows a moved directory")
class RecreatedDirectoryTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final Configuration MEMBERS = Configuration.of(List.of(N1));

    @TempDir
    Path temporary;

    private Path data;
    private DataDirectory directory;
    private LogStorage log;
    private HardStateStorage votes;
    private SnapshotStorage snapshots;

    /** All that a running node writes. */
    private enum Write {
        NOTHING,
        VOTE,
        PROMISE,
        FOUNDERS,
        MARK,
        NEW_ID,
        KNOWN_PEERS,
        KNOWN_FORMATS,
        LIST_ENTRY,
        DIVERGENCE,
        USERS,
        SEGMENT,
        COMPACTION,
        SNAPSHOT,
        PART_OF_SNAPSHOT,
        STORE,
        CHECKPOINT
    }

    private void write(Write write) throws IOException {
        switch (write) {
            case NOTHING -> {}
            case VOTE -> votes.save(new HardState(2, Optional.of(N1)));
            case PROMISE -> votes.savePromiseMillis(100);
            case FOUNDERS -> votes.saveFounders(MEMBERS);
            case MARK -> directory.addMark();
            case NEW_ID -> directory.becomeNewDisk();
            case KNOWN_PEERS -> DirectoryOfNewCluster.acceptOnly(Map.of(NodeId.of("n2"), new byte[16]), data, N1);
            case KNOWN_FORMATS -> put("known-peers-formats");
            case LIST_ENTRY -> new OwnListEntry("n1", HostAndPort.parse("127.0.0.1:1"), true).write(data);
            case DIVERGENCE -> DivergenceFile.save(data, Optional.of(new Divergence("differs", true)));
            case USERS -> put("has-users");
            case SEGMENT -> {
                if (log instanceof EncryptedLogStorage encrypted) {
                    encrypted.endSegment();
                } else {
                    ((SegmentedLogStorage) log).endSegment();
                }
                log.append(Entries.entries(log.lastIndex() + 1, 1, 1));
                log.sync();
            }
            case COMPACTION -> log.truncatePrefix(log.lastIndex() + 1);
            case SNAPSHOT -> {
                try (SnapshotStorage.Writing writing = snapshots.write(new SnapshotMetadata(3, 1, 0, MEMBERS))) {
                    writing.publish();
                }
            }
            case PART_OF_SNAPSHOT -> put("snapshots/incoming.part", "snapshots/incoming.description");
            case STORE -> put("state/store/table");
            case CHECKPOINT -> put("state/received-9/table", "state/incoming-9-a/table", "state/replaced/table");
        }
    }

    private void put(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(data.resolve(name).getParent());
            Files.writeString(data.resolve(name), name);
        }
    }

    @BeforeEach
    void choosePath() {
        data = temporary.resolve("data");
    }

    private void open(LogStorageKind kind, EncryptionKeys keys) {
        directory = DataDirectory.openByName(data, "orders", N1).useKeys(keys);
        directory.markStart();
        log = directory.openLog(kind);
        votes = directory.openHardState();
        snapshots = directory.openSnapshots();
    }

    private void open() {
        open(LogStorageKind.SEGMENT, EncryptionKeys.NONE);
    }

    private void run() throws IOException {
        open();
        log.append(Entries.entries(1, 3, 1));
        write(Write.VOTE);
    }

    @AfterEach
    void close() {
        if (log != null) {
            log.close();
        }
        if (directory != null) {
            directory.close();
        }
    }

    private List<Path> filesIn(Path root) throws IOException {
        return Files.notExists(root)
                ? List.of()
                : StoreDirectory.walk(root).stream()
                        .filter(Files::isRegularFile)
                        .map(root::relativize)
                        .toList();
    }

    /** Restarts the node, which must have the files of a new one, and have set aside all others. */
    private void assertStartsAsLost() throws IOException {
        String storeId = directory.storeId();
        close();
        List<Path> written =
                filesIn(data).stream().filter(file -> !file.endsWith("lock")).toList();

        open();

        assertThat(directory.storeId()).isNotEqualTo(storeId);
        assertThat(votes.load()).isEqualTo(HardState.INITIAL);
        assertThat(log.lastIndex()).isZero();
        assertThat(filesIn(data.resolve("discarded-1"))).isEqualTo(written);
        assertThat(filesIn(data))
                .filteredOn(file -> !file.startsWith("discarded-1") && !file.startsWith("log"))
                .map(Path::toString)
                .containsExactly("hard-state", "lock", "node.properties", "promise");
    }

    @ParameterizedTest
    @EnumSource
    void noSingleWriteKeepsItFromBeingLost(Write write) throws IOException {
        run();
        StoreDirectory.delete(data);
        directory.checkFiles();
        write(write);

        assertStartsAsLost();
    }

    @ParameterizedTest
    @CsvSource({"SEGMENT, false", "SEGMENT, true", "CHRONICLE, false", "CHRONICLE, true"})
    void norDoAllOfThem(LogStorageKind kind, boolean isEncrypted) throws IOException {
        open(kind, isEncrypted ? EncryptionKeys.of(Encryptions.KEY) : EncryptionKeys.NONE);
        log.append(Entries.entries(1, 3, 1));
        StoreDirectory.delete(data);
        write(Write.VOTE);
        for (Write write : Write.values()) {
            write(write);
        }

        assertStartsAsLost();
    }

    private void assertRejectsSoleVoter() throws IOException {
        List<Path> written = filesIn(data);

        assertThatThrownBy(() -> DataDirectory.openByName(data, "orders", N1, true))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("was deleted or unmounted");

        assertThat(filesIn(data)).containsAll(written);
    }

    /** The node is not closed, as after a crash. */
    @ParameterizedTest
    @EnumSource
    void aSoleVoterIsRejectedAfterOneCheck(Write write) throws IOException {
        run();
        StoreDirectory.delete(data);
        directory.checkFiles();
        write(write);

        assertRejectsSoleVoter();
    }

    @ParameterizedTest
    @ValueSource(strings = {"hard-state", "node.properties", "hard-state snapshots/"})
    void soIsOneThatAnEarlierReleaseRecreated(String names) throws IOException {
        run();
        write(Write.SNAPSHOT);
        close();
        keepOnly(names);

        assertRejectsSoleVoter();
    }

    @Test
    void aSoleVoterStartsOnNewMountPointsAndWithItsFilesBack() throws IOException {
        Files.createDirectories(data.resolve("log"));
        Files.createDirectories(data.resolve("snapshots"));
        DataDirectory.openByName(data, "orders", N1, true).close();
        run();
        Path moved = Files.move(data, temporary.resolve("moved"));
        Files.createDirectory(data);
        close();
        Files.move(data.resolve("was-lost"), moved.resolve("was-lost"));
        Files.move(moved, data, StandardCopyOption.REPLACE_EXISTING);

        try (DataDirectory again = DataDirectory.openByName(data, "orders", N1, true)) {
            assertThat(again.storeId()).isEqualTo(directory.storeId());
        }
    }

    @Test
    void aNodeThatAnApplicationAssemblesStartsOnlyUnderAnotherId() throws IOException {
        run();
        StoreDirectory.delete(data);
        close();

        assertThatThrownBy(() -> DataDirectory.open(data, "orders", N1))
                .hasMessageContaining("was deleted or unmounted");
        DataDirectory.open(data, "orders", NodeId.of("n4")).close();
    }

    /** That release also put back the identity, and its failed start left a lock. */
    @ParameterizedTest
    @ValueSource(strings = {"hard-state", "hard-state lock", "node.properties", "node.properties hard-state lock"})
    void oneThatRelease6cdfc01bRecreatedIsLostToo(String names) throws IOException {
        run();
        write(Write.SNAPSHOT);
        close();
        keepOnly(names + " snapshots/");

        assertStartsAsLost();
    }

    private void keepOnly(String prefixes) throws IOException {
        for (Path file : filesIn(data)) {
            if (List.of(prefixes.split(" ", -1)).stream().noneMatch(file.toString()::startsWith)) {
                Files.delete(data.resolve(file));
            }
        }
        if (filesIn(data.resolve("log")).isEmpty()) {
            Files.delete(data.resolve("log"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "promise hard-state node.properties",
                "promise hard-state",
                "state-kind hard-state",
                "log/mark hard-state",
                "log/ snapshots/",
                "snapshots/"
            })
    void oneThatHasLostOnlySomeFilesIsRejected(String kept) throws IOException {
        run();
        write(Write.SNAPSHOT);
        StateKind.REPLICATED_STATE.recordIn(data);
        close();
        keepOnly(kept);

        assertIsRejected();
    }

    private void assertIsRejected() {
        assertThatThrownBy(this::open).isInstanceOfAny(DataDirectoryException.class, StorageException.class);
        assertThat(data.resolve("discarded-1")).doesNotExist();
    }

    @Test
    void oneOfTheFirstReleaseIsRejectedWithoutItsLog() throws IOException {
        DataDirectory.open(data, "orders", N1).close();
        keepOnly("node.properties hard-state lock");

        assertIsRejected();
    }

    @Test
    void oneWhoseLogWasDeletedUnderItsNodeIsRejected() throws IOException {
        run();
        StoreDirectory.delete(data.resolve("log"));
        write(Write.VOTE);
        write(Write.SEGMENT);
        close();

        assertIsRejected();
    }

    @Test
    void aToolMovesNothing() throws IOException {
        run();
        StoreDirectory.delete(data);
        write(Write.VOTE);
        close();

        assertThatThrownBy(() -> DataDirectory.openStopped(data, "orders", N1))
                .isInstanceOf(DataDirectoryException.class);
        assertThat(data.resolve("hard-state")).exists();
    }

    @Test
    void aSecondProcessThatFormatsItNeverGetsTheOldIdentity() throws IOException {
        run();
        StoreDirectory.delete(data);
        write(Write.VOTE);
        DataDirectory.open(data, "orders", N1).close();
        write(Write.MARK);
        write(Write.VOTE);
        String storeId = directory.storeId();
        close();

        open();

        assertThat(directory.storeId()).isNotEqualTo(storeId);
    }

    @Test
    void whatAUserHasPutIntoANewDirectoryStays() throws IOException {
        put("log/application.log", "notes.txt", "state/store/table", "logs/old.log", "group-a/state/store/table");
        List<Path> prepared = filesIn(data);

        RecreatedDirectory.setAsideHost(data, false);
        open();

        assertThat(filesIn(data)).containsAll(prepared);
    }

    /** Runs a host with one replica, whose directory is deleted. It then votes, and gets another replica. */
    private void recreateHost() throws IOException {
        try (DataDirectory logs = DataDirectory.open(GroupLayout.logsOf(data), "orders", N1);
                SharedGroupLogs shared = logs.openSharedLogs();
                DataDirectory replica = DataDirectory.openOfGroup(data.resolve("group-a"), "orders", N1)) {
            replica.setLogOwner(logs);
            HardStateStorage ownVotes = replica.openHardState();
            GroupFiles files = new GroupFiles(data, shared);
            StoreDirectory.delete(data);

            ownVotes.save(new HardState(2, Optional.of(N1)));
            files.save("b", new byte[1]);
            files.saveRoster(List.of("n1"));
            files.saveRestoreFailure("c", List.of("failed"));
            put("bootstrap-b.hosts", "logs/known-peers", "logs/log/0000000002.segment", "notes.txt");
            try (DataDirectory added = DataDirectory.openOfGroup(data.resolve("group-b"), "orders", N1)) {
                added.openLog(shared, "b").close();
            }
        }
    }

    @Test
    void aHostIsLostAsAWhole() throws IOException {
        recreateHost();
        List<Path> written = filesIn(data);

        RecreatedDirectory.setAsideHost(data, false);

        assertThat(filesIn(data))
                .filteredOn(file -> !file.startsWith("discarded-1"))
                .map(Path::toString)
                .containsExactly("logs/lock", "notes.txt");
        assertThat(filesIn(data.resolve("discarded-1"))).hasSize(written.size() - 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"groups.lock", "logs/promise", "logs/log/mark", "group-restored/promise", "restores/c.group"})
    void aHostWithEarlierOrRestoredDataIsLeftAlone(String file) throws IOException {
        recreateHost();
        put(file);

        RecreatedDirectory.setAsideHost(data, false);

        assertThat(data.resolve("discarded-1")).doesNotExist();
    }

    @Test
    void soIsOneWithAWholeReplicaWhoseLogIsNotMounted() throws IOException {
        recreateHost();
        StoreDirectory.delete(data.resolve("logs/log"));

        RecreatedDirectory.setAsideHost(data, false);

        assertThat(data.resolve("discarded-1")).doesNotExist();
    }
}
