package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads a checkpoint from its files, to send it. The last bytes of a file are returned only if the whole file matches the manifest. Otherwise the
 * receiver would ask for a changed file again and again.
 */
final class CheckpointSource implements SnapshotStorage.Source {
    private final Path directory;

    /** What comes before the files. */
    private final byte[] head;

    /** Backups share a source and read at different offsets, which would checksum each file many times. Their clients verify the files. */
    private final boolean isBackup;

    private final SnapshotDescription description;
    private final Consumer<Boolean> onClose;

    /** The files with content, by their offsets. */
    private final NavigableMap<Long, CheckpointManifest.Item> files = new TreeMap<>();

    private final CRC32C checksum = new CRC32C();
    private long openOffset = -1;
    private FileChannel open;
    private long checkedBytes;
    private boolean hasReachedEnd;
    private boolean isClosed;

    /** @param onClose is told whether the last byte was read */
    CheckpointSource(
            Path directory, CheckpointManifest manifest, SnapshotDescription description, Consumer<Boolean> onClose) {
        this(directory, manifest, description, false, onClose);
    }

    /** @param isBackup whether to send the checkpoint as {@link CheckpointBackup} describes */
    CheckpointSource(
            Path directory,
            CheckpointManifest manifest,
            SnapshotDescription description,
            boolean isBackup,
            Consumer<Boolean> onClose) {
        byte[] prefix = isBackup ? CheckpointBackup.prefix(description.metadata()) : new byte[0];
        this.directory = directory;
        this.head = ByteBuffer.allocate(prefix.length + manifest.bytes().length)
                .put(prefix)
                .put(manifest.bytes())
                .array();
        this.isBackup = isBackup;
        this.description = new SnapshotDescription(
                description.metadata(), prefix.length + description.sizeBytes(), description.checksum());
        this.onClose = onClose;
        long offset = head.length;
        for (CheckpointManifest.Item item : manifest.items()) {
            if (item.size() > 0) {
                files.put(offset, item);
                offset += item.size();
            }
        }
    }

    @Override
    public SnapshotDescription description() {
        return description;
    }

    @Override
    public synchronized byte[] read(long offset, int maxBytes) throws IOException {
        if (isClosed) {
            throw new IOException("the checkpoint was deleted, because the disk is nearly full");
        }
        byte[] chunk = new byte[(int) Math.min(maxBytes, description.sizeBytes() - offset)];
        int filled = 0;
        if (offset < head.length) {
            filled = (int) Math.min(chunk.length, head.length - offset);
            System.arraycopy(head, (int) offset, chunk, 0, filled);
        }
        while (filled < chunk.length) {
            filled += readFile(offset + filled, chunk, filled);
        }
        hasReachedEnd = offset + filled == description.sizeBytes();
        return chunk;
    }

    /** Reads up to the end of the chunk or of the file, and returns the number of bytes. */
    private int readFile(long offset, byte[] chunk, int from) throws IOException {
        long fileOffset = files.floorKey(offset);
        CheckpointManifest.Item item = files.get(fileOffset);
        Path path = directory.resolve(item.path());
        long position = offset - fileOffset;
        if (fileOffset != openOffset || position == 0) {
            open(path, fileOffset);
        }
        int length = (int) Math.min(chunk.length - from, item.size() - position);
        CheckpointManifest.readFully(open, ByteBuffer.wrap(chunk, from, length), position);
        if (isBackup) {
            return length;
        }
        if (position == checkedBytes) {
            checksum.update(chunk, from, length);
        } else if (position + length > checkedBytes) {
            CheckpointManifest.update(checksum, open, checkedBytes, position + length);
        }
        checkedBytes = Math.max(checkedBytes, position + length);
        if (checkedBytes == item.size() && (int) checksum.getValue() != item.checksum()) {
            throw new SnapshotDamagedException(path
                    + " has changed since the checkpoint was made; a checkpoint may hard-link only immutable files");
        }
        return length;
    }

    private void open(Path path, long offset) throws IOException {
        closeFile();
        try {
            open = FileChannel.open(path);
        } catch (NoSuchFileException e) {
            throw new SnapshotDamagedException(path + " was deleted after the checkpoint was made");
        }
        openOffset = offset;
        checkedBytes = 0;
        checksum.reset();
    }

    private void closeFile() throws IOException {
        openOffset = -1;
        if (open != null) {
            open.close();
        }
    }

    /** From any thread. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            closeFile();
        } catch (IOException e) {
            throw new StorageException("cannot close a file in " + directory + ": " + e.getMessage(), e);
        } finally {
            onClose.accept(hasReachedEnd);
        }
    }
}
