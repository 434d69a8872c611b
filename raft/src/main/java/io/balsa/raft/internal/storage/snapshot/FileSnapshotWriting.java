package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a snapshot of this server's state to a file. */
class FileSnapshotWriting implements SnapshotStorage.Writing {
    private final FileSnapshotStorage storage;
    private final SnapshotMetadata metadata;
    private final Path file;
    private final DataEncryption encryption;
    private final SnapshotFileOutput output;
    private final SnapshotEncoder encoder;
    private boolean ended;

    FileSnapshotWriting(
            FileSnapshotStorage storage,
            SnapshotMetadata metadata,
            Path file,
            Syncer syncer,
            DataEncryption encryption) {
        this.storage = storage;
        this.metadata = metadata;
        this.file = file;
        this.encryption = encryption;
        this.output = new SnapshotFileOutput(file, 0, syncer, encryption);
        try {
            this.encoder = new SnapshotEncoder(metadata, output);
        } catch (IOException | StorageException e) {
            close();
            throw e instanceof StorageException failed ? failed : DurableFiles.writeFailure("write", file, e);
        }
    }

    @Override
    public OutputStream output() {
        return encoder;
    }

    @Override
    public void deferSyncs() {
        output.deferSyncs();
    }

    @Override
    public SnapshotDescription publish() throws IOException {
        SnapshotDescription description = finish();
        if (storage.isNewest(metadata)) {
            storage.publish(file, description);
            ended = true;
        }
        return storage.latest().orElseThrow();
    }

    @Override
    public InputStream readBack() throws IOException {
        SnapshotDescription description = encoder.finish();
        output.writeBuffered();
        return FileSnapshotStorage.open(file, description, encryption);
    }

    @Override
    public SnapshotStorage.Source openUnpublished() throws IOException {
        return storage.openUnpublished(file, finish());
    }

    /** Completes the file, and makes it durable. */
    final SnapshotDescription finish() throws IOException {
        SnapshotDescription description = encoder.finish();
        output.sync();
        output.close();
        return description;
    }

    @Override
    public void close() {
        try {
            output.close();
            if (!ended) {
                Files.deleteIfExists(file);
            }
            ended = true;
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete", file, e);
        }
    }
}
