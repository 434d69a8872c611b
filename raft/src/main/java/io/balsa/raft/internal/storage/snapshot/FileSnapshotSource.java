package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads the file of a snapshot, to send it. Each block is checked before any of its bytes are sent. The receiver would find
 * damage only at the end, and then start again with the same data.
 */
final class FileSnapshotSource implements SnapshotStorage.Source {
    private final SnapshotDescription description;
    private final Path file;
    private final Runnable onClose;
    private final SnapshotBytes bytes;
    private final InputStream checked;
    private final SnapshotScanner scanner;
    private boolean closed;

    FileSnapshotSource(SnapshotDescription description, Path file, DataEncryption encryption, Runnable onClose) {
        this.description = description;
        this.file = file;
        this.onClose = onClose;
        try {
            bytes = SnapshotBytes.open(file, encryption);
        } catch (IOException e) {
            throw new StorageException("cannot read " + file + ": " + e.getMessage(), e);
        }
        checked = bytes.stream();
        scanner = new SnapshotScanner(checked);
    }

    @Override
    public SnapshotDescription description() {
        return description;
    }

    @Override
    public byte[] read(long offset, int maxBytes) throws IOException {
        Invariant.check(
                offset >= 0 && offset <= description.sizeBytes() && maxBytes > 0,
                "a part lies within its snapshot: at %d of %d",
                offset,
                description.sizeBytes());
        int length = (int) Math.min(maxBytes, description.sizeBytes() - offset);
        check(offset + length);
        ByteBuffer part = ByteBuffer.allocate(length);
        while (part.hasRemaining()) {
            if (bytes.read(part, offset + part.position()) < 0) {
                throw SnapshotInput.damaged(file.toString(), offset + part.position(), "it ends here");
            }
        }
        return part.array();
    }

    private void check(long end) throws IOException {
        try {
            if (scanner.position() == 0 && !scanner.header().equals(description.metadata())) {
                throw new DamagedRecordException("it was replaced by another snapshot");
            }
            while (scanner.position() < end) {
                if (scanner.nextBlock() == null && !scanner.description().equals(description)) {
                    throw new DamagedRecordException("it was replaced by another snapshot");
                }
            }
        } catch (DamagedRecordException e) {
            throw SnapshotInput.damaged(file.toString(), scanner.position(), e.getMessage());
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            checked.close();
        } catch (IOException e) {
            throw new StorageException("cannot close " + file + ": " + e.getMessage(), e);
        } finally {
            // This may delete the file, which Windows allows only once it is closed.
            onClose.run();
        }
    }
}
