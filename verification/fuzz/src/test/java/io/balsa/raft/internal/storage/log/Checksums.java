package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.port.storage.EntryBytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Adds correct checksums to random bytes, so that fuzzing reaches the code behind the checks. */
public final class Checksums {
    private static final int CRC_BYTES = 4;

    private Checksums() {}

    /** Writes the checksum of a range behind it, if there is room. */
    public static void seal(ByteBuffer bytes, int start, int length) {
        if (start >= 0 && length >= 0 && (long) start + length + CRC_BYTES <= bytes.capacity()) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.array(), bytes.arrayOffset() + start, length);
            bytes.putInt(start + length, (int) crc.getValue());
        }
    }

    /** Adds the checksums of a log record and of all its entries up to an end. */
    static void sealRecord(ByteBuffer bytes, int start, int end) {
        if (start + LogRecord.HEADER_BYTES > end) {
            return;
        }
        seal(bytes, start, LogRecord.HEADER_BYTES - CRC_BYTES);
        int at = start + LogRecord.HEADER_BYTES;
        while (at + EntryBytes.OVERHEAD_BYTES <= end) {
            int payloadLength = bytes.getInt(at);
            if (payloadLength < 0 || payloadLength > end - at - EntryBytes.OVERHEAD_BYTES) {
                return;
            }
            seal(bytes, at, EntryBytes.OVERHEAD_BYTES - CRC_BYTES + payloadLength);
            at += EntryBytes.OVERHEAD_BYTES + payloadLength;
        }
    }
}
