package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedOutput;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Appends to the file of a snapshot that is not published yet. A failure is a {@link StorageException} that names the file.
 * It is final, because data may be missing then.
 *
 * <p>It syncs every 8 MiB, so that no sync takes long: the log uses the same disk and has to wait.
 */
final class SnapshotFileOutput extends OutputStream {
    private static final int SYNC_BYTES = 8 << 20;

    private final Path file;
    private final Syncer syncer;
    private final FileChannel channel;
    /** Null if the file is not encrypted. */
    private final EncryptedOutput encrypted;

    private long position;
    private long syncedTo;
    private boolean defersSyncs;
    private StorageException failure;

    /**
     * Creates a file, or continues one.
     *
     * @param position where to continue; the rest of the file is deleted
     */
    SnapshotFileOutput(Path file, long position, Syncer syncer, DataEncryption encryption) {
        this.file = file;
        this.syncer = syncer;
        this.position = position;
        this.syncedTo = position;
        FileChannel opened = null;
        try {
            opened = PrivateFiles.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (encryption.encrypts()) {
                encrypted = new EncryptedOutput(opened, position, encryption);
            } else {
                encrypted = null;
                opened.truncate(position);
            }
            channel = opened;
        } catch (IOException e) {
            DurableFiles.closeAfter(e, opened);
            throw DurableFiles.writeFailure("write", file, e);
        }
    }

    long position() {
        return position;
    }

    /** From now on, only {@link #sync} syncs. */
    void deferSyncs() {
        defersSyncs = true;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        checkUsable();
        try {
            if (encrypted == null) {
                DurableFiles.writeFully(channel, ByteBuffer.wrap(bytes, offset, length), position);
            } else {
                encrypted.write(bytes, offset, length);
            }
            position += length;
            if (!defersSyncs && position - syncedTo >= SYNC_BYTES) {
                sync();
            }
        } catch (IOException e) {
            throw failed("write", e);
        }
    }

    /** Makes all written bytes durable. */
    void sync() {
        checkUsable();
        try {
            writeLastBlock();
            syncer.force(channel, file);
            syncedTo = position;
        } catch (IOException e) {
            throw failed("sync", e);
        }
    }

    /** Lets a reader of the file see all written bytes. */
    void writeBuffered() {
        checkUsable();
        try {
            writeLastBlock();
        } catch (IOException e) {
            throw failed("write", e);
        }
    }

    private void writeLastBlock() throws IOException {
        if (encrypted != null) {
            encrypted.flush();
        }
    }

    private void checkUsable() {
        if (failure != null) {
            throw failure;
        }
    }

    private StorageException failed(String what, IOException cause) {
        failure = DurableFiles.writeFailure(what, file, cause);
        return failure;
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            if (failure == null && channel.isOpen()) {
                writeLastBlock();
            }
        }
    }
}
