package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Reads the state from a snapshot. The end of the stream is reported only if the whole snapshot is intact. */
public final class SnapshotInput extends InputStream {
    private final String name;
    private final SnapshotDescription expected;
    private final InputStream source;
    private final SnapshotScanner scanner;
    private ByteBuffer block = ByteBuffer.allocate(0);

    /**
     * Reads and checks the header.
     *
     * @param name of the snapshot, for messages
     * @param source of its bytes; closed with this
     * @throws SnapshotDamagedException if it is damaged, or another snapshot than expected
     */
    public SnapshotInput(String name, SnapshotDescription expected, InputStream source) throws IOException {
        this.name = name;
        this.expected = expected;
        this.source = source;
        this.scanner = new SnapshotScanner(source);
        try {
            if (!scanner.header().equals(expected.metadata())) {
                throw damaged(
                        name,
                        0,
                        "it was replaced; expected the snapshot of index "
                                + expected.metadata().index());
            }
        } catch (DamagedRecordException e) {
            throw damaged(name, 0, e.getMessage());
        }
    }

    static SnapshotDamagedException damaged(String name, long position, String why) {
        return new SnapshotDamagedException("damaged snapshot: " + name + " at position " + position + ": " + why);
    }

    @Override
    public int read() throws IOException {
        return fill() ? block.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, block.remaining());
        block.get(target, offset, count);
        return count;
    }

    @Override
    public int available() {
        return block == null ? 0 : block.remaining();
    }

    private boolean fill() throws IOException {
        if (block == null) {
            return false;
        }
        if (block.hasRemaining()) {
            return true;
        }
        try {
            block = scanner.nextBlock();
        } catch (DamagedRecordException e) {
            throw damaged(name, scanner.position(), e.getMessage());
        }
        if (block == null && !scanner.description().equals(expected)) {
            throw damaged(name, 0, "it was replaced; expected the checksum " + Long.toHexString(expected.checksum()));
        }
        return block != null;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
