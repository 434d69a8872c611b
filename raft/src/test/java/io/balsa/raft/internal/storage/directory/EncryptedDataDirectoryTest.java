package io.balsa.raft.internal.storage.directory;

import static io.balsa.raft.internal.storage.Encryptions.KEY;
import static io.balsa.raft.internal.storage.Encryptions.OTHER_KEY;
import static io.balsa.raft.internal.storage.Entries.entries;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.bytes;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.metadata;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.read;
import static io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EntryCipher;
import io.balsa.raft.internal.storage.log.LogImages;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.snapshot.SnapshotReport;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory of a node with and without keys. */
class EncryptedDataDirectoryTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final EncryptionKeys KEYS = EncryptionKeys.of(KEY);
    private static final EncryptionKeys ROTATED = new EncryptionKeys(Optional.of(OTHER_KEY), List.of(KEY));
    /** The beginning of each command of {@link Entries}, and a part of each snapshot. */
    private static final String VALUE = "command ";

    @TempDir
    private Path temporary;

    private DataDirectory open(EncryptionKeys keys) {
        return open("n1", keys);
    }

    private DataDirectory open(String name, EncryptionKeys keys) {
        DataDirectory opened = DataDirectory.open(temporary.resolve(name), "orders", NODE);
        try {
            return opened.useKeys(keys);
        } catch (DataDirectoryException e) {
            opened.close();
            throw e;
        }
    }

    /** Appends entries up to an index. */
    private void append(EncryptionKeys keys, int lastIndex) {
        try (DataDirectory directory = open(keys);
                LogStorage log = directory.openLog()) {
            log.append(entries(log.lastIndex() + 1, (int) (lastIndex - log.lastIndex()), 1));
            log.sync();
        }
    }

    private static SnapshotDescription write(SnapshotStorage snapshots, long index) throws IOException {
        try (SnapshotStorage.Writing writing = snapshots.write(metadata(index))) {
            writing.output().write(stateAt(index));
            return writing.publish();
        }
    }

    private static byte[] stateAt(long index) {
        return (VALUE + index + "; ").repeat(20_000).getBytes(StandardCharsets.UTF_8);
    }

    /** Writes a snapshot of all entries, and deletes them and earlier snapshots. */
    private void compact(EncryptionKeys keys) throws IOException {
        try (DataDirectory directory = open(keys);
                LogStorage log = directory.openLog();
                SnapshotStorage snapshots = directory.openSnapshots()) {
            write(snapshots, log.lastIndex());
            snapshots.deleteOlder();
            log.truncatePrefix(log.lastIndex() + 1);
        }
    }

    private void assertHas(EncryptionKeys keys, int lastIndex) {
        try (DataDirectory directory = open(keys);
                LogStorage log = directory.openLog()) {
            assertThat(log.read(1, lastIndex, Long.MAX_VALUE)).isEqualTo(entries(1, lastIndex, 1));
        }
    }

    private void assertNeeds(EncryptionKey missing, EncryptionKeys keys) throws IOException {
        Map<Path, String> before = content();
        assertThatThrownBy(() -> open(keys))
                .isInstanceOfSatisfying(DataDirectoryException.class, refused -> assertThat(refused.reason())
                        .isEqualTo(Reason.KEY_MISSING))
                .hasMessageContainingAll(temporary.resolve("n1").toString(), missing.id());
        assertThat(content()).isEqualTo(before);
    }

    /** All files but the lock, which names the process. */
    private Map<Path, String> content() throws IOException {
        Map<Path, String> content = new TreeMap<>();
        try (Stream<Path> files = Files.walk(temporary.resolve("n1"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("lock")) {
                    content.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return content;
    }

    private boolean hasValues() throws IOException {
        return content().values().stream().anyMatch(text -> text.contains(VALUE));
    }

    @Test
    void noFileHasAValue() throws IOException {
        try (DataDirectory directory = open(KEYS);
                LogStorage log = directory.openLog();
                SnapshotStorage snapshots = directory.openSnapshots()) {
            log.append(entries(1, 100, 1));
            log.append(entries(50, 100, 2));
            log.sync();
            SnapshotDescription snapshot = write(snapshots, 100);
            assertThat(read(snapshots, snapshot)).isEqualTo(stateAt(100));
            // An incomplete snapshot of another node.
            byte[] sent = bytes(snapshots, snapshot);
            try (SnapshotStorage.Receiving receiving = snapshots.receive(
                    new SnapshotDescription(metadata(200), snapshot.sizeBytes(), snapshot.checksum()))) {
                store(receiving, sent, sent.length / 2);
            }
            assertThat(content().keySet()).anyMatch(file -> file.endsWith("incoming.part"));
        }
        assertThat(hasValues()).isFalse();
    }

    @Test
    void aDirectoryInPlainTextIsEncryptedFromNowOn() throws IOException {
        append(EncryptionKeys.NONE, 100);
        assertThat(hasValues()).isTrue();
        append(KEYS, 200);
        assertHas(KEYS, 200);
        String log = String.join("", content().values());
        assertThat(log).contains(VALUE + "100 ").doesNotContain(VALUE + "101 ");
        assertNeeds(KEY, EncryptionKeys.NONE);

        compact(KEYS);
        assertThat(hasValues()).as("also not in files that are kept for reuse").isFalse();
    }

    @Test
    void anotherKeyIsRefusedAndNothingIsLost() throws IOException {
        append(KEYS, 10);
        assertNeeds(KEY, EncryptionKeys.of(OTHER_KEY));
        assertNeeds(KEY, EncryptionKeys.NONE);
        assertHas(KEYS, 10);
    }

    @Test
    void anOldKeyIsNeededUntilNoFileNeedsIt() throws IOException {
        append(KEYS, 10);
        compact(KEYS);
        append(KEYS, 20);
        append(ROTATED, 30);
        assertNeeds(KEY, EncryptionKeys.of(OTHER_KEY));
        assertNeeds(OTHER_KEY, KEYS);
        try (DataDirectory directory = open(ROTATED);
                LogStorage log = directory.openLog();
                SnapshotStorage snapshots = directory.openSnapshots()) {
            assertThat(log.read(11, 30, Long.MAX_VALUE)).isEqualTo(entries(11, 20, 1));
            log.truncatePrefix(31);
            assertThat(DirectoryIdentity.peekKeyUses(directory.path()).earlier())
                    .as("the snapshot still needs the old key")
                    .hasSize(1);
            write(snapshots, 30);
            snapshots.deleteOlder();
        }
        append(EncryptionKeys.of(OTHER_KEY), 40);
    }

    @Test
    void encryptionCanEndAgain() throws IOException {
        append(KEYS, 10);
        EncryptionKeys onlyOld = new EncryptionKeys(Optional.empty(), List.of(KEY));
        append(onlyOld, 20);
        assertHas(onlyOld, 20);
        assertThat(properties()).contains("format=3\n");
        compact(onlyOld);
        append(EncryptionKeys.NONE, 30);
        assertThat(properties()).as("older versions read it").contains("format=1\n");
    }

    /** Versions of Balsa that can't decrypt know only the formats 1 and 2, and refuse others. */
    private String properties() throws IOException {
        return Files.readString(temporary.resolve("n1").resolve("node.properties"));
    }

    @Test
    void damageIsNotTakenForAWrongKey() throws IOException {
        append(KEYS, 10);
        Path segment = LogImages.segments(temporary.resolve("n1").resolve("log"))
                .firstEntry()
                .getValue();
        LogImages.flipBit(segment, 8 * 200);
        try (DataDirectory directory = open(KEYS)) {
            assertThatThrownBy(directory::openLog)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("damaged log: " + segment)
                    .hasMessageContaining("checksum");
        }
    }

    private static LogEntry moved(LogEntry stored, long index, long term, long timeMillis) {
        return new LogEntry(index, term, stored.type(), timeMillis, stored.payload());
    }

    @Test
    void anEncryptedCommandBelongsToItsPlaceInItsCluster() {
        EntryCipher cipher = new EntryCipher(Encryptions.ENCRYPTION);
        List<LogEntry> entries = entries(7, 3, 2);
        List<LogEntry> stored = cipher.encrypt(entries);
        List<LogEntry> decrypted = cipher.decrypt(stored, index -> stored.get((int) index - 7));
        assertThat(decrypted).isEqualTo(entries);
        assertThat(decrypted.get(1).checksum())
                .isEqualTo(entries.get(1).checksum())
                .isNotZero();
        for (LogEntry entry : stored) {
            for (LogEntry other : List.of(
                    moved(entry, entry.index() + 1, 2, entry.timeMillis()),
                    moved(entry, entry.index(), 3, entry.timeMillis()),
                    moved(entry, entry.index(), 2, entry.timeMillis() + 1))) {
                assertThatThrownBy(() -> cipher.decrypt(List.of(other), index -> stored.get((int) index - 7)))
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining("was changed after it had been encrypted");
            }
        }
        DataEncryption ofOtherCluster = new DataEncryption(KEYS, "payments", Path.of("data"));
        assertThatThrownBy(() -> new EntryCipher(ofOtherCluster).decrypt(stored, index -> stored.get(0)))
                .hasMessageContaining("comes from another log");
    }

    @Test
    void noNonceIsUsedTwiceForAKey() {
        // The same entry is written again after a truncation, and by a copy of the directory.
        EntryCipher first = new EntryCipher(Encryptions.ENCRYPTION);
        EntryCipher copy = new EntryCipher(Encryptions.ENCRYPTION);
        List<LogEntry> entry = entries(7, 1, 2);
        assertThat(Stream.of(first, first, copy, copy)
                        .map(cipher -> cipher.encrypt(entry).get(0).payload())
                        .map(payload -> new String(payload, 0, 24, StandardCharsets.ISO_8859_1))
                        .distinct())
                .as("run and number, which give key and nonce")
                .hasSize(4);
    }

    @Test
    void aPartOfABatchCanBeReadAfterItsEndWasReplaced() {
        try (DataDirectory directory = open(KEYS);
                LogStorage log = directory.openLog()) {
            List<LogEntry> large = Stream.iterate(1L, index -> index + 1)
                    .limit(30)
                    .map(index -> Entries.large(index, 1, 20_000))
                    .toList();
            log.append(large);
            log.append(entries(17, 5, 2));
            for (int from = 1; from <= 16; from++) {
                assertThat(log.read(from, from, 1)).containsExactly(large.get(from - 1));
                assertThat(log.read(from, 16, Long.MAX_VALUE)).isEqualTo(large.subList(from - 1, 16));
            }
            assertThat(log.read(15, 21, 40_100)).hasSize(2);
            assertThat(log.read(17, 21, Long.MAX_VALUE)).isEqualTo(entries(17, 5, 2));
        }
    }

    @Test
    void nodesWithDifferentKeysExchangeSnapshots() throws IOException {
        try (DataDirectory from = open(KEYS);
                DataDirectory to = open("n2", EncryptionKeys.of(OTHER_KEY));
                SnapshotStorage leader = from.openSnapshots();
                SnapshotStorage follower = to.openSnapshots()) {
            SnapshotDescription snapshot = write(leader, 10);
            byte[] sent = bytes(leader, snapshot);
            try (SnapshotStorage.Receiving receiving = follower.receive(snapshot)) {
                store(receiving, sent, 100_000);
            }
            try (SnapshotStorage.Receiving receiving = follower.receive(snapshot)) {
                assertThat(receiving.nextOffset()).isEqualTo(100_000);
                store(receiving, sent, sent.length);
                assertThat(receiving.publish()).isTrue();
            }
            assertThat(read(follower, snapshot)).isEqualTo(stateAt(10));
        }
    }

    @Test
    void aSharedLogIsEncryptedToo() throws IOException {
        for (int life = 0; life < 2; life++) {
            try (DataDirectory host = open(KEYS);
                    DataDirectory orders = open("group", KEYS);
                    SharedGroupLogs logs = host.openSharedLogs();
                    LogStorage log = orders.openLog(logs, "orders")) {
                log.append(entries(log.lastIndex() + 1, 100, 1));
                log.sync();
                assertThat(log.read(1, log.lastIndex(), Long.MAX_VALUE)).isEqualTo(entries(1, 100 * (life + 1), 1));
            }
        }
        assertThat(hasValues()).isFalse();
        try (StoppedNode stopped = StoppedNode.open(temporary.resolve("n1"))) {
            LogReport report = stopped.verifyLog();
            assertThat(report.damages()).isEmpty();
            assertThat(report.notes()).anyMatch(note -> note.contains("the log is encrypted"));
        }
    }

    @Test
    void aStoppedNodeIsCheckedWithAndWithoutKeys() throws IOException {
        append(KEYS, 10);
        compact(KEYS);
        Path directory = temporary.resolve("n1");
        try (StoppedNode stopped = StoppedNode.open(directory)) {
            assertThat(stopped.verifyLog().damages()).isEmpty();
            SnapshotReport report = stopped.verifySnapshots();
            assertThat(report.damages()).isEmpty();
            assertThat(report.whole()).isEmpty();
            assertThat(report.notes()).singleElement().asString().contains(KEY.id(), "its checksums match");
        }
        try (StoppedNode stopped = StoppedNode.open(directory, KEYS)) {
            assertThat(stopped.verifySnapshots().whole()).hasSize(1);
        }
        LogImages.flipBit(
                SnapshotFiles.list(directory.resolve("snapshots"), "*.snapshot").get(0), 8 * 70_000);
        try (StoppedNode stopped = StoppedNode.open(directory)) {
            assertThat(stopped.verifySnapshots().damages()).first().satisfies(damage -> assertThat(damage.what())
                    .contains("encrypted block 1"));
        }
    }

    @Test
    void aBackupOfTheDirectoryIsRestoredWithItsKeys() {
        append(KEYS, 10);
        try (StoppedNode stopped = StoppedNode.open(temporary.resolve("n1"))) {
            stopped.restoreTo(temporary.resolve("restored"), "orders", NODE);
        }
        try (DataDirectory restored = open("restored", KEYS);
                LogStorage log = restored.openLog()) {
            assertThat(log.read(1, 10, Long.MAX_VALUE)).isEqualTo(entries(1, 10, 1));
        }
    }

    @Test
    void aKeyHasItsFormAndIsInNoMessage() {
        String almost = "0f".repeat(31) + "xy";
        assertThatThrownBy(() -> EncryptionKey.parse(almost))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("openssl rand -hex 32")
                .message()
                .doesNotContain("0f0f");
        assertThat(KEYS.toString()).contains(KEY.id()).doesNotContain("0000000");
        assertThatThrownBy(() -> new EncryptionKeys(Optional.of(KEY), List.of(KEY)))
                .hasMessageContaining("given twice");
    }
}
