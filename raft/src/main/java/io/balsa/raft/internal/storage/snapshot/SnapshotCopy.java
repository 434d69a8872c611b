package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Stores the parts of another server's snapshot as if this server had written it. Each block is checked on its way.
 * Not thread-safe.
 */
public final class SnapshotCopy implements AutoCloseable {
    /** The scanner can't wait for bytes, so it runs only while those for a header or a block are certainly there. */
    private static final int AHEAD_BYTES = SnapshotFormat.MAX_CONFIGURATION_BYTES + SnapshotFormat.BLOCK_BYTES;

    private final SnapshotStorage storage;
    private final Parts parts = new Parts();
    private final SnapshotScanner scanner = new SnapshotScanner(parts);

    // Null until the header is read.
    private SnapshotMetadata metadata;
    private SnapshotStorage.Writing writing;

    private static final class Parts extends InputStream {
        private final Deque<ByteBuffer> unread = new ArrayDeque<>();
        private long bytes;

        void add(byte[] part) {
            unread.add(ByteBuffer.wrap(part));
            bytes += part.length;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            while (!unread.isEmpty() && !unread.getFirst().hasRemaining()) {
                unread.removeFirst();
            }
            if (unread.isEmpty()) {
                return -1;
            }
            int count = Math.min(length, unread.getFirst().remaining());
            unread.getFirst().get(target, offset, count);
            bytes -= count;
            return count;
        }
    }

    public SnapshotCopy(SnapshotStorage storage) {
        this.storage = storage;
    }

    /**
     * Takes the next bytes of the snapshot's file.
     *
     * @throws IOException if they are damaged, or can't be written
     */
    public void add(byte[] part, boolean isLast) throws IOException {
        parts.add(part);
        try {
            while (isLast || parts.bytes >= AHEAD_BYTES) {
                if (metadata == null) {
                    metadata = scanner.header();
                    writing = storage.write(metadata);
                    continue;
                }
                ByteBuffer block = scanner.nextBlock();
                if (block == null) {
                    return;
                }
                writing.output().write(block.array(), block.arrayOffset(), block.limit());
            }
        } catch (DamagedRecordException damage) {
            throw new IOException("the snapshot is damaged: " + damage.getMessage(), damage);
        }
    }

    /** Known after the last part. */
    public SnapshotMetadata metadata() {
        return metadata;
    }

    /** See {@link SnapshotStorage.Writing#publish}. Call it after the last part. */
    public void publish() throws IOException {
        writing.publish();
    }

    /** Deletes the copy unless it was published. */
    @Override
    public void close() {
        if (writing != null) {
            writing.close();
        }
    }
}
