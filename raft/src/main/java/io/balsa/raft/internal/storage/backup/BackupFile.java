package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedFile;
import io.balsa.raft.internal.storage.files.Crc32c;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.snapshot.SnapshotBytes;
import io.balsa.raft.internal.storage.snapshot.SnapshotFormat;
import io.balsa.raft.internal.storage.snapshot.SnapshotInput;
import io.balsa.raft.internal.storage.snapshot.SnapshotScanner;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A backup of a cluster: one file that says where it comes from, and holds a snapshot.
 *
 * <pre>
 * magic 8 "BalsaBak" | version 2 | length of the origin 4 | origin | CRC32C 4 of all before | snapshot
 * </pre>
 *
 * <p>Numbers are big-endian. The origin consists of lines {@code key=value} in UTF-8; readers ignore keys that they do not know. The
 * snapshot has the bytes of {@link SnapshotFormat}, with checksums of its parts and of the whole. {@link BackupWriter} writes backups. All of
 * this may be encrypted ({@link EncryptedFile}).
 */
public final class BackupFile {
    private static final long MAGIC = 0x42616c7361_42616bL; // "BalsaBak"
    private static final short VERSION = 1;
    private static final int START_BYTES = 14;
    private static final int MAX_ORIGIN_BYTES = 1 << 16;

    private final Path file;
    private final EncryptionKeys keys;
    private final Origin origin;
    private final SnapshotDescription snapshot;

    private BackupFile(Path file, EncryptionKeys keys, Origin origin, SnapshotDescription snapshot) {
        this.file = file;
        this.keys = keys;
        this.origin = origin;
        this.snapshot = snapshot;
    }

    /**
     * Where a backup comes from.
     *
     * @param nodeId the node that sent the state
     * @param savedAt the time by the clock of the machine that saved it, for people
     * @param group its name on a host of many groups; empty otherwise
     * @param catalogEntry that group's properties and hosts, in Base64; empty if an earlier version has sent or saved it
     * @param notes what the sender has said about it
     */
    public record Origin(
            String clusterId, String nodeId, String savedAt, String group, String catalogEntry, MemberNotes notes) {
        public Origin(String clusterId, String nodeId, String savedAt) {
            this(clusterId, nodeId, savedAt, "", "", MemberNotes.NONE);
        }

        private static Origin decode(byte[] bytes) {
            Map<String, String> values = decodeLines(bytes);
            return new Origin(
                    values.getOrDefault("cluster", ""),
                    values.getOrDefault("node", ""),
                    values.getOrDefault("saved", ""),
                    values.getOrDefault("group", ""),
                    values.getOrDefault("catalog", ""),
                    MemberNotes.of(values));
        }

        private byte[] encode() {
            Map<String, String> values = new TreeMap<>(notes.values());
            values.put("cluster", clusterId);
            values.put("node", nodeId);
            values.put("saved", savedAt);
            values.put("group", group);
            values.put("catalog", catalogEntry);
            return encodeLines(values);
        }
    }

    static Map<String, String> decodeLines(byte[] bytes) {
        Map<String, String> values = new TreeMap<>();
        new String(bytes, StandardCharsets.UTF_8).lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(line.substring(0, equals), line.substring(equals + 1));
            }
        });
        return values;
    }

    static byte[] encodeLines(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(value -> !value.getValue().isEmpty())
                .map(value -> value.getKey() + "=" + value.getValue() + "\n")
                .sorted()
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    /** The bytes before the snapshot. */
    static byte[] encodeHead(Origin origin) {
        byte[] text = origin.encode();
        ByteBuffer head = ByteBuffer.allocate(START_BYTES + text.length + 4);
        head.putLong(MAGIC).putShort(VERSION).putInt(text.length).put(text);
        return head.putInt(Crc32c.of(head.array(), 0, head.position())).array();
    }

    private static Origin readHead(InputStream input) throws IOException, DamagedRecordException {
        byte[] start = input.readNBytes(START_BYTES);
        if (start.length < START_BYTES || ByteBuffer.wrap(start).getLong() != MAGIC) {
            throw new DamagedRecordException("it is not a backup that balsa backup save has written");
        }
        ByteBuffer numbers = ByteBuffer.wrap(start).position(8);
        short version = numbers.getShort();
        int length = numbers.getInt();
        byte[] text = length < 0 || length > MAX_ORIGIN_BYTES ? new byte[0] : input.readNBytes(length);
        byte[] crc = input.readNBytes(4);
        byte[] checked = ByteBuffer.allocate(START_BYTES + text.length)
                .put(start)
                .put(text)
                .array();
        boolean isIntact = text.length == length
                && crc.length == 4
                && ByteBuffer.wrap(crc).getInt() == Crc32c.of(checked, 0, checked.length);
        if (isIntact) {
            NewerDataException.check("the backup", version, VERSION);
        }
        if (version != VERSION) {
            throw new DamagedRecordException("the backup has format " + version
                    + ", and this version of Balsa reads format " + VERSION + "; use a newer version");
        }
        if (!isIntact) {
            throw new DamagedRecordException("the backup is damaged at its beginning");
        }
        return Origin.decode(text);
    }

    /**
     * Reads a backup from its beginning to its end, and checks all of it.
     *
     * @throws DamagedRecordException if it is no backup, or is damaged; the message does not name the file
     * @throws NewerDataException if it has a newer format
     */
    public static BackupFile open(Path file) throws IOException, DamagedRecordException {
        return open(file, EncryptionKeys.NONE);
    }

    /**
     * Reads and checks a backup that may be encrypted.
     *
     * @throws DamagedRecordException also if its key is missing
     */
    public static BackupFile open(Path file, EncryptionKeys keys) throws IOException, DamagedRecordException {
        try {
            return read(file, keys);
        } catch (SnapshotDamagedException | StorageException e) {
            throw new DamagedRecordException(e.getMessage());
        }
    }

    private static InputStream stream(Path file, EncryptionKeys keys) throws IOException {
        return SnapshotBytes.stream(file, DataEncryption.ofBackup(keys, file));
    }

    private static BackupFile read(Path file, EncryptionKeys keys) throws IOException, DamagedRecordException {
        try (InputStream input = stream(file, keys)) {
            Origin origin = readHead(input);
            SnapshotScanner scanner = new SnapshotScanner(input);
            try {
                scanner.header();
                scanner.skipBlocks();
            } catch (DamagedRecordException damage) {
                throw new DamagedRecordException("the backup is damaged: " + damage.getMessage());
            }
            return new BackupFile(file, keys, origin, scanner.description());
        }
    }

    /** Whether a file begins like a backup. */
    public static boolean isBackup(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer magic = ByteBuffer.allocate(8);
            return (channel.read(magic) == 8 && magic.getLong(0) == MAGIC) || EncryptedFile.isBackup(channel);
        } catch (SnapshotDamagedException e) {
            return false;
        }
    }

    /** Renames this backup atomically and durably, and replaces a file of that name. Both must be on one file system. */
    public BackupFile moveTo(Path target) throws IOException {
        PlatformFiles.rename(file, target);
        DurableFiles.forceDirectory(target.toAbsolutePath().getParent());
        return new BackupFile(target, keys, origin, snapshot);
    }

    public Origin origin() {
        return origin;
    }

    /** The last entry whose effect is in the backup, and the members at that entry. */
    public SnapshotMetadata metadata() {
        return snapshot.metadata();
    }

    /** Reads the state. The end of the stream is reported only if all bytes before it are intact. */
    public InputStream state() throws IOException {
        InputStream input = stream(file, keys);
        try {
            readHead(input);
            return new SnapshotInput(file.toString(), snapshot, input);
        } catch (DamagedRecordException e) {
            input.close();
            throw new IOException(file + " was changed meanwhile: " + e.getMessage(), e);
        } catch (IOException e) {
            input.close();
            throw e;
        }
    }
}
