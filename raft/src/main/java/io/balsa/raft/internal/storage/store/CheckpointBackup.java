package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.internal.storage.snapshot.SnapshotFormat;
import io.balsa.raft.internal.storage.snapshot.SnapshotScanner;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Packs a checkpoint into a backup, and unpacks it. In the backup, it is as {@link CheckpointManifest} describes it.
 *
 * <p>A checkpoint has no file in {@link SnapshotFormat}, so a server sends it in another form, and the client encodes
 * it:
 *
 * <pre>
 * magic 8 "BalsaChk" | header of a snapshot | checkpoint
 * </pre>
 */
public final class CheckpointBackup {
    private static final byte[] MAGIC =
            ByteBuffer.allocate(Long.BYTES).putLong(0x42616c7361_43686bL).array();
    private static final int CHUNK_BYTES = 256 << 10;

    private CheckpointBackup() {}

    /** What a server sends before a checkpoint. */
    static byte[] prefix(SnapshotMetadata metadata) {
        byte[] header = SnapshotFormat.encodeHeader(metadata);
        return ByteBuffer.allocate(MAGIC.length + header.length)
                .put(MAGIC)
                .put(header)
                .array();
    }

    /** Writes what a server sends as a snapshot. Verifies each file of a checkpoint, which the server does not. */
    public static void copy(InputStream sent, OutputStream snapshot) throws IOException, DamagedRecordException {
        BufferedInputStream input = new BufferedInputStream(sent);
        if (!FormerLog.startsWith(input, MAGIC)) {
            input.transferTo(snapshot);
            return;
        }
        input.skipNBytes(MAGIC.length);
        SnapshotEncoder encoder = new SnapshotEncoder(new SnapshotScanner(input).header(), snapshot);
        CheckpointManifest manifest = CheckpointManifest.read(input);
        encoder.write(manifest.bytes());
        byte[] chunk = new byte[CHUNK_BYTES];
        for (CheckpointManifest.Item item : manifest.items()) {
            CRC32C checksum = new CRC32C();
            for (long left = item.contentBytes(); left > 0; ) {
                int count = input.read(chunk, 0, (int) Math.min(left, chunk.length));
                if (count < 0) {
                    throw new DamagedRecordException("the checkpoint ends within " + item.path());
                }
                checksum.update(chunk, 0, count);
                encoder.write(chunk, 0, count);
                left -= count;
            }
            if ((int) checksum.getValue() != item.checksum()) {
                throw new DamagedRecordException(item.path()
                        + " has changed since the checkpoint was made;"
                        + " a checkpoint may hard-link only immutable files");
            }
        }
        encoder.finish();
    }

    /** The number of files in the checkpoint at which a stream begins. */
    public static long countFiles(InputStream state) throws IOException {
        return CheckpointManifest.read(state).items().stream()
                .filter(item -> !item.isDirectory())
                .count();
    }

    /** Reads the state to its end. The files arrive as if a leader had sent them. */
    public static void unpack(InputStream state, StoreDirectory store, SnapshotMetadata first) throws IOException {
        CheckpointManifest manifest = CheckpointManifest.read(state);
        store.recover(0);
        try (CheckpointReceiving files = new CheckpointReceiving(store, manifest.describe(first), sessions -> {})) {
            for (byte[] chunk = manifest.bytes(); chunk.length > 0; chunk = state.readNBytes(CHUNK_BYTES)) {
                files.store(chunk);
            }
            if (files.nextOffset() != manifest.describe(first).sizeBytes()) {
                throw new IOException("the files in the backup do not match their checksums");
            }
            files.publish();
        }
        store.install(first.index());
        store.deleteReplaced();
    }
}
