package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.files.Crc32c;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The bytes of a snapshot: a header, the state in blocks, and a trailer. They are the same in a file and between servers.
 * Servers with the same state write the same bytes.
 *
 * <pre>
 * header   magic 4 | version 2 | reserved 2 | index 8 | term 8 | time 8 | length of configuration 4 | configuration | CRC32C 4
 * block    length 4 | data | CRC32C 4 of the block's number (8 bytes, from 0), the length and the data
 * trailer  zero 4 | number of blocks 8 | bytes of data 8 | checksum 8 | CRC32C 4
 * </pre>
 *
 * <p>Numbers are big-endian. Every block but the last is full. The checksum, {@link SnapshotChecksum}, covers everything
 * before the trailer. Together with the index, the term and the size it identifies the snapshot.
 */
public final class SnapshotFormat {
    static final short VERSION = 1;
    static final int BLOCK_BYTES = 64 << 10;
    static final int TRAILER_BYTES = 32;
    static final int CRC_BYTES = 4;

    /** The header up to the configuration. */
    static final int HEADER_START_BYTES = 36;

    static final int MAX_CONFIGURATION_BYTES = 1 << 20;

    /** Begins the checkpoint of a state on disk, which servers send in place of a snapshot. */
    public static final int CHECKPOINT_MAGIC = 0x4243_5031; // "BCP1"

    private static final int MAGIC = 0x4253_4E50; // "BSNP"
    private static final int DESCRIPTION_BYTES = 16;

    private SnapshotFormat() {}

    /**
     * The trailer.
     *
     * @param blocks the number of blocks
     * @param dataBytes the length of the state
     * @param checksum of everything before the trailer
     */
    record Trailer(long blocks, long dataBytes, long checksum) {}

    /** Whether a stream is at the start of a checkpoint. Consumes nothing. */
    public static boolean isCheckpoint(BufferedInputStream stream) throws IOException {
        return FormerLog.startsWith(
                stream,
                ByteBuffer.allocate(Integer.BYTES).putInt(CHECKPOINT_MAGIC).array());
    }

    public static byte[] encodeHeader(SnapshotMetadata metadata) {
        byte[] configuration = metadata.configuration().encode();
        ByteBuffer target = ByteBuffer.allocate(HEADER_START_BYTES + configuration.length + CRC_BYTES);
        target.putInt(MAGIC)
                .putShort(VERSION)
                .putShort((short) 0)
                .putLong(metadata.index())
                .putLong(metadata.term())
                .putLong(metadata.timeMillis())
                .putInt(configuration.length)
                .put(configuration);
        return target.putInt(Crc32c.of(target.array(), 0, target.position())).array();
    }

    /**
     * The length of a header.
     *
     * @param start the first {@link #HEADER_START_BYTES} bytes
     * @throws DamagedRecordException if they do not begin a header
     */
    static int headerLength(byte[] start) throws DamagedRecordException {
        ByteBuffer source = ByteBuffer.wrap(start);
        int configurationLength = source.getInt(HEADER_START_BYTES - 4);
        if (source.getInt() != MAGIC) {
            throw new DamagedRecordException("it does not begin with the magic number of a snapshot");
        }
        if (configurationLength < 0 || configurationLength > MAX_CONFIGURATION_BYTES) {
            throw new DamagedRecordException(
                    "the length of the configuration is not plausible: " + configurationLength);
        }
        return HEADER_START_BYTES + configurationLength + CRC_BYTES;
    }

    /**
     * Reads a header.
     *
     * @param header with the length from {@link #headerLength}
     * @throws DamagedRecordException if it is damaged or of another version
     */
    static SnapshotMetadata decodeHeader(byte[] header) throws DamagedRecordException {
        ByteBuffer source = ByteBuffer.wrap(header);
        if (source.getInt(header.length - CRC_BYTES) != Crc32c.of(header, 0, header.length - CRC_BYTES)) {
            throw new DamagedRecordException("the checksum of its header does not match");
        }
        source.getInt();
        short version = source.getShort();
        short reserved = source.getShort();
        NewerDataException.check("the snapshot file", version, VERSION);
        if (version != VERSION || reserved != 0) {
            throw new DamagedRecordException(
                    "it has format version " + version + ", but this version of Balsa reads " + VERSION);
        }
        long index = source.getLong();
        long term = source.getLong();
        long timeMillis = source.getLong();
        byte[] configuration = new byte[source.getInt()];
        source.get(configuration);
        try {
            Configuration decoded = Configuration.decode(configuration);
            if (index < 1 || term < 1 || decoded.isEmpty()) {
                throw new DamagedRecordException("its header is not plausible: index " + index + ", term " + term);
            }
            return new SnapshotMetadata(index, term, timeMillis, decoded);
        } catch (IllegalArgumentException e) {
            throw new DamagedRecordException("its configuration can't be read: " + e.getMessage());
        }
    }

    static byte[] encodeTrailer(Trailer trailer) {
        ByteBuffer target = ByteBuffer.allocate(TRAILER_BYTES);
        target.putInt(0).putLong(trailer.blocks()).putLong(trailer.dataBytes()).putLong(trailer.checksum());
        return target.putInt(Crc32c.of(target.array(), 0, target.position())).array();
    }

    /**
     * Reads a trailer.
     *
     * @param trailer {@link #TRAILER_BYTES} bytes
     * @throws DamagedRecordException if it is damaged
     */
    static Trailer decodeTrailer(byte[] trailer) throws DamagedRecordException {
        ByteBuffer source = ByteBuffer.wrap(trailer);
        if (source.getInt(TRAILER_BYTES - CRC_BYTES) != Crc32c.of(trailer, 0, TRAILER_BYTES - CRC_BYTES)
                || source.getInt() != 0) {
            throw new DamagedRecordException("the checksum of its trailer does not match");
        }
        return new Trailer(source.getLong(), source.getLong(), source.getLong());
    }

    /** The size of a snapshot with such a header and trailer. */
    static long sizeOf(int headerLength, Trailer trailer) {
        return headerLength + trailer.dataBytes() + trailer.blocks() * (4 + CRC_BYTES) + TRAILER_BYTES;
    }

    static int blockCrc(long number, byte[] data, int length) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(12).putLong(number).putInt(length).flip());
        crc.update(data, 0, length);
        return (int) crc.getValue();
    }

    /** The content of the description file: header, size, checksum, and a checksum of these. */
    static byte[] encodeDescription(SnapshotDescription description) {
        byte[] header = encodeHeader(description.metadata());
        ByteBuffer target = ByteBuffer.allocate(header.length + DESCRIPTION_BYTES + CRC_BYTES);
        target.put(header).putLong(description.sizeBytes()).putLong(description.checksum());
        return target.putInt(Crc32c.of(target.array(), 0, target.position())).array();
    }

    /**
     * Reads the bytes that {@link #encodeDescription} wrote.
     *
     * @throws DamagedRecordException if they are damaged
     */
    static SnapshotDescription decodeDescription(byte[] bytes) throws DamagedRecordException {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        int headerLength = bytes.length - DESCRIPTION_BYTES - CRC_BYTES;
        if (headerLength < HEADER_START_BYTES
                || headerLength(bytes) != headerLength
                || source.getInt(bytes.length - CRC_BYTES) != Crc32c.of(bytes, 0, bytes.length - CRC_BYTES)) {
            throw new DamagedRecordException("the checksum of a description does not match");
        }
        byte[] header = new byte[headerLength];
        source.get(header);
        long sizeBytes = source.getLong();
        if (sizeBytes < 1) {
            throw new DamagedRecordException("the size of a snapshot is not plausible: " + sizeBytes);
        }
        return new SnapshotDescription(decodeHeader(header), sizeBytes, source.getLong());
    }
}
