package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads a snapshot from its beginning, and checks each part before it returns it. */
public final class SnapshotScanner {
    private final InputStream source;
    private final SnapshotChecksum checksum = new SnapshotChecksum();
    private final byte[] block = new byte[SnapshotFormat.BLOCK_BYTES];
    private SnapshotMetadata metadata;
    private long position;
    private long blocks;
    private long dataBytes;
    private boolean sawLastBlock;
    private SnapshotDescription description;

    /**
     * @param source of the snapshot's bytes, from the first
     */
    public SnapshotScanner(InputStream source) {
        this.source = source;
    }

    /** The end of the last intact part: the header, a block, or the trailer. */
    long position() {
        return position;
    }

    /** The description of the whole snapshot, after {@link #nextBlock} has returned null. */
    public SnapshotDescription description() {
        return description;
    }

    /** Reads the header. Call it once, before all others. */
    public SnapshotMetadata header() throws IOException, DamagedRecordException {
        byte[] start = read(SnapshotFormat.HEADER_START_BYTES, "its header");
        int length = SnapshotFormat.headerLength(start);
        byte[] rest = read(length - start.length, "its header");
        byte[] header = ByteBuffer.allocate(length).put(start).put(rest).array();
        metadata = SnapshotFormat.decodeHeader(header);
        checksum.update(header, 0, length);
        position = length;
        return metadata;
    }

    /**
     * Reads the next block.
     *
     * @return its data, valid until the next call; null at the end, after the trailer was checked
     */
    ByteBuffer nextBlock() throws IOException, DamagedRecordException {
        byte[] lengthBytes = read(4, "block " + blocks);
        int length = ByteBuffer.wrap(lengthBytes).getInt();
        if (length == 0) {
            readTrailer();
            return null;
        }
        if (length < 0 || length > block.length || sawLastBlock) {
            throw new DamagedRecordException("the length of block " + blocks + " is not plausible: " + length);
        }
        if (fill(block, length) < length) {
            throw endsIn("block " + blocks);
        }
        byte[] crc = read(SnapshotFormat.CRC_BYTES, "block " + blocks);
        if (ByteBuffer.wrap(crc).getInt() != SnapshotFormat.blockCrc(blocks, block, length)) {
            throw new DamagedRecordException("the checksum of block " + blocks + " does not match");
        }
        checksum.update(lengthBytes, 0, lengthBytes.length);
        checksum.update(block, 0, length);
        checksum.update(crc, 0, crc.length);
        sawLastBlock = length < block.length;
        blocks++;
        dataBytes += length;
        position += 4 + length + SnapshotFormat.CRC_BYTES;
        return ByteBuffer.wrap(block, 0, length);
    }

    /** Reads all remaining blocks, and the trailer. */
    public void skipBlocks() throws IOException, DamagedRecordException {
        ByteBuffer next = nextBlock();
        while (next != null) {
            next = nextBlock();
        }
    }

    private void readTrailer() throws IOException, DamagedRecordException {
        byte[] rest = read(SnapshotFormat.TRAILER_BYTES - 4, "its trailer");
        byte[] bytes = ByteBuffer.allocate(SnapshotFormat.TRAILER_BYTES)
                .putInt(0)
                .put(rest)
                .array();
        SnapshotFormat.Trailer trailer = SnapshotFormat.decodeTrailer(bytes);
        if (!trailer.equals(new SnapshotFormat.Trailer(blocks, dataBytes, checksum.value()))) {
            throw new DamagedRecordException("its trailer does not match its content");
        }
        if (fill(new byte[1], 1) > 0) {
            throw new DamagedRecordException("it does not end with its trailer");
        }
        position += SnapshotFormat.TRAILER_BYTES;
        description = new SnapshotDescription(metadata, position, trailer.checksum());
    }

    private byte[] read(int length, String part) throws IOException, DamagedRecordException {
        byte[] bytes = new byte[length];
        if (fill(bytes, length) < length) {
            throw endsIn(part);
        }
        return bytes;
    }

    /** Reads up to a length. The source itself may find damage, if it is encrypted. */
    private int fill(byte[] target, int length) throws IOException, DamagedRecordException {
        try {
            return source.readNBytes(target, 0, length);
        } catch (SnapshotDamagedException e) {
            throw new DamagedRecordException(e.getMessage());
        }
    }

    private static DamagedRecordException endsIn(String part) {
        return new DamagedRecordException("it ends in " + part);
    }
}
