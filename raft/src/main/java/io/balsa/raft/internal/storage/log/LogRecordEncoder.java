package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.EntryBytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32C;

/** Writes the bytes of {@link LogRecord}s, one after the other into the same buffer. Used by one thread. */
final class LogRecordEncoder {
    /** Room before and behind the record, in which the segment's writer puts the lengths of this record and the next. */
    static final int MARGIN_BYTES = 4;

    private static final int INITIAL_BUFFER_BYTES = 64 << 10;

    private final int salt;
    private final CRC32C crc = new CRC32C();

    /** Outside the heap, because the JDK copies a heap buffer before it writes it. */
    private ByteBuffer buffer = DirectWrites.buffer(INITIAL_BUFFER_BYTES);

    /** @param salt of the log */
    LogRecordEncoder(int salt) {
        this.salt = salt;
    }

    /**
     * Encodes a record.
     *
     * @param number of the record
     * @param lag the distance to the last synced record, 0 if it is too large
     * @param length from {@link LogRecord#lengthOf}
     * @param offset the number of bytes to leave free at the start of the buffer, before the margin
     * @return the record, between the buffer's position and limit; valid until the next call. The buffer's size is a multiple
     *     of a block.
     */
    ByteBuffer encode(List<LogEntry> entries, long number, int lag, int length, int offset) {
        int start = offset + MARGIN_BYTES;
        int end = start + length;
        int blocks = DirectWrites.wholeBlocks(end + MARGIN_BYTES);
        if (buffer.capacity() < blocks) {
            buffer = DirectWrites.buffer(Math.max(blocks, DirectWrites.wholeBlocks(buffer.capacity() * 2)));
        }
        buffer.clear().order(ByteOrder.BIG_ENDIAN).position(start);
        buffer.putInt(LogRecord.MAGIC)
                .putShort(LogRecord.VERSION)
                .putShort((short) lag)
                .putInt(length)
                .putInt(entries.size())
                .putLong(number)
                .putLong(entries.get(0).index());
        buffer.putInt(checksumFrom(start) ^ salt);
        EntryBytes.write(Entries.copyOf(entries), buffer);
        while (buffer.position() < end) {
            buffer.put((byte) 0);
        }
        return buffer.flip().position(start);
    }

    /** The checksum from an offset to the buffer's position. */
    private int checksumFrom(int start) {
        crc.reset();
        crc.update(buffer.flip().position(start));
        buffer.limit(buffer.capacity());
        return (int) crc.getValue();
    }
}
