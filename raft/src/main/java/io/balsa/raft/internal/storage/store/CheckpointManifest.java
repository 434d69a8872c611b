package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.snapshot.SnapshotChecksum;
import io.balsa.raft.internal.storage.snapshot.SnapshotFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Lists the files of a checkpoint. Between servers, a checkpoint is its manifest and then the content of each file.
 *
 * <pre>
 * header  magic 4 | length of the whole manifest 4 | number of items 4
 * item    path as of DataOutput.writeUTF | size 8, or -1 for a directory | CRC32C 4
 * end     the sessions of the group, as of GroupSessions
 * </pre>
 */
record CheckpointManifest(List<Item> items, byte[] sessions, byte[] bytes) {
    /** The bytes that {@link #lengthOf} needs. */
    static final int START_BYTES = 8;

    private static final int MAX_BYTES = 64 << 20;
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long DIRECTORY = -1;

    /** @param path relative, with {@code /} between its names */
    record Item(String path, long size, int checksum) {
        boolean isDirectory() {
            return size == DIRECTORY;
        }

        long contentBytes() {
            return Math.max(0, size);
        }
    }

    /**
     * Reads all files of a checkpoint.
     *
     * @param progress called before each file, and may throw to abort
     */
    static CheckpointManifest of(Path directory, byte[] sessions, Flushable progress) throws IOException {
        List<Item> items = new ArrayList<>();
        List<Path> paths = StoreDirectory.walk(directory);
        for (Path path : paths.subList(1, paths.size())) {
            progress.flush();
            String name = directory
                    .relativize(path)
                    .toString()
                    .replace(path.getFileSystem().getSeparator(), "/");
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                items.add(new Item(name, DIRECTORY, 0));
            } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                try (FileChannel file = FileChannel.open(path)) {
                    long size = file.size();
                    items.add(new Item(name, size, checksumOf(file, size)));
                }
            } else {
                throw new IOException("a checkpoint may hold only files and directories, unlike " + path);
            }
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream output = new DataOutputStream(bytes);
        output.writeInt(SnapshotFormat.CHECKPOINT_MAGIC);
        output.writeInt(0);
        output.writeInt(items.size());
        for (Item item : items) {
            output.writeUTF(item.path());
            output.writeLong(item.size());
            output.writeInt(item.checksum());
        }
        output.write(sessions);
        if (bytes.size() > MAX_BYTES) {
            throw new IOException("the checkpoint has too many files: " + items.size());
        }
        return new CheckpointManifest(
                items,
                sessions,
                ByteBuffer.wrap(bytes.toByteArray())
                        .putInt(Integer.BYTES, bytes.size())
                        .array());
    }

    private static int checksumOf(FileChannel file, long size) throws IOException {
        CRC32C checksum = new CRC32C();
        update(checksum, file, 0, size);
        return (int) checksum.getValue();
    }

    /** Adds a range of a file to a checksum. */
    static void update(CRC32C checksum, FileChannel file, long from, long to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, to - from));
        for (long at = from; at < to; at += buffer.limit()) {
            readFully(file, buffer.clear().limit((int) Math.min(buffer.capacity(), to - at)), at);
            checksum.update(buffer.flip());
        }
    }

    static void readFully(FileChannel file, ByteBuffer target, long position) throws IOException {
        for (long at = position; target.hasRemaining(); ) {
            int count = file.read(target, at);
            if (count < 0) {
                throw new SnapshotDamagedException("a file of a checkpoint has shrunk to " + at + " bytes");
            }
            at += count;
        }
    }

    /** The length of a manifest, by its first {@link #START_BYTES} bytes. */
    static int lengthOf(byte[] start) throws IOException {
        ByteBuffer source = ByteBuffer.wrap(start);
        boolean hasMagic = source.getInt() == SnapshotFormat.CHECKPOINT_MAGIC;
        int length = source.getInt();
        if (!hasMagic || length <= START_BYTES || length > MAX_BYTES) {
            throw new IOException(
                    "the leader's snapshot is no checkpoint of a DiskState; give all members the same kind of state");
        }
        return length;
    }

    /** Reads the manifest of a checkpoint that was announced. */
    static CheckpointManifest decode(byte[] bytes, SnapshotDescription announced) throws IOException {
        CheckpointManifest manifest = decode(bytes);
        if (!manifest.describe(announced.metadata()).equals(announced)) {
            throw new IOException("the manifest of a checkpoint does not match its checksum");
        }
        return manifest;
    }

    /** Reads the manifest at the start of a checkpoint, and nothing after it. */
    static CheckpointManifest read(InputStream checkpoint) throws IOException {
        DataInputStream input = new DataInputStream(checkpoint);
        byte[] bytes = new byte[START_BYTES];
        input.readFully(bytes);
        bytes = Arrays.copyOf(bytes, lengthOf(bytes));
        input.readFully(bytes, START_BYTES, bytes.length - START_BYTES);
        return decode(bytes);
    }

    private static CheckpointManifest decode(byte[] bytes) throws IOException {
        DataInputStream input = new DataInputStream(new ByteArrayInputStream(bytes));
        input.skipNBytes(START_BYTES);
        List<Item> items = new ArrayList<>();
        for (int left = input.readInt(); left > 0; left--) {
            Item item = new Item(input.readUTF(), input.readLong(), input.readInt());
            if (item.size() < DIRECTORY) {
                throw new IOException("a file of a checkpoint has a negative size");
            }
            items.add(item);
        }
        return new CheckpointManifest(items, input.readAllBytes(), bytes);
    }

    /** The checksum covers the files too, since the manifest has theirs. */
    SnapshotDescription describe(SnapshotMetadata metadata) {
        SnapshotChecksum checksum = new SnapshotChecksum();
        checksum.update(bytes, 0, bytes.length);
        return new SnapshotDescription(
                metadata,
                bytes.length + items.stream().mapToLong(Item::contentBytes).sum(),
                checksum.value());
    }
}
