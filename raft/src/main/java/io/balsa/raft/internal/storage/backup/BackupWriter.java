package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedOutput;
import io.balsa.raft.internal.storage.snapshot.SnapshotFormat;
import io.balsa.raft.internal.storage.store.CheckpointBackup;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Writes a {@link BackupFile}. The bytes go to a temporary file beside it, which gets the name of the backup when it is whole and durable.
 * Only the user who writes the backup may read it, since it has all values of the cluster. Used by one thread.
 */
public final class BackupWriter implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Path file;
    private final Path temporary;
    private final FileOutputStream raw;
    private final OutputStream output;
    private final EncryptionKeys keys;
    private boolean published;

    /**
     * Creates the temporary file of a backup that may be encrypted.
     *
     * @param file the backup; replaced if it exists
     * @param keys encrypt it, if they have a current one
     */
    public BackupWriter(Path file, BackupFile.Origin origin, EncryptionKeys keys) throws IOException {
        this.keys = keys;
        this.file = file.toAbsolutePath();
        this.temporary = Files.createTempFile(this.file.getParent(), this.file.getFileName() + ".", ".writing");
        FileOutputStream opened = null;
        OutputStream content;
        try {
            opened = new FileOutputStream(temporary.toFile());
            content = keys.current().isEmpty()
                    ? opened
                    : new EncryptedOutput(opened.getChannel(), 0, DataEncryption.ofBackup(keys, file));
            content.write(BackupFile.encodeHead(origin));
        } catch (IOException e) {
            if (opened != null) {
                opened.close();
            }
            Files.deleteIfExists(temporary);
            throw e;
        }
        raw = opened;
        output = new BufferedOutputStream(content, BUFFER_BYTES);
    }

    /** Writes all that a server sends: a snapshot, or the checkpoint of a state on disk. */
    public void copy(InputStream sent) throws IOException, DamagedRecordException {
        CheckpointBackup.copy(sent, output);
    }

    /** Takes the bytes of a snapshot; see {@link SnapshotFormat}. */
    public OutputStream snapshot() {
        return output;
    }

    /**
     * Reads the file again, and gives it its name if it is whole.
     *
     * @throws DamagedRecordException if the snapshot is damaged or incomplete
     */
    public BackupFile publish() throws IOException, DamagedRecordException {
        return publish(Optional.empty());
    }

    /** Like {@link #publish()}, but {@code formerBackups} may keep a file that has the name already. */
    public BackupFile publish(Optional<FormerBackups> formerBackups) throws IOException, DamagedRecordException {
        output.flush();
        raw.getFD().sync();
        raw.close();
        BackupFile whole = BackupFile.open(temporary, keys);
        BackupFile named = formerBackups.isPresent() ? formerBackups.get().replace(file, whole) : whole.moveTo(file);
        published = true;
        return named;
    }

    /** Deletes the temporary file unless it was published. */
    @Override
    public void close() throws IOException {
        try {
            // Without a flush, which would fail again on a full disk.
            raw.close();
        } finally {
            if (!published) {
                Files.deleteIfExists(temporary);
            }
        }
    }
}
