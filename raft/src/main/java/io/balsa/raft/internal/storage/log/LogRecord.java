package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.NewerDataException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The bytes of one record of the log: a header, and consecutive entries.
 *
 * <pre>
 * header  magic 4 | version 2 | lag 2 | length 4 | count 4 | number 8 | first index 8 | CRC32C 4
 * entries as EntryBytes writes them
 * padding zeros up to a multiple of 4, because Chronicle aligns excerpts to it
 * </pre>
 *
 * <p>Numbers are big-endian. {@code length} is that of the whole record, including the padding. {@code number} counts the
 * records of a log from 1 without a gap, so that a missing segment is noticed. Each bit is covered by a checksum or must be
 * zero.
 *
 * <p>{@code lag} tells how far the log was synced when this record was written: up to record {@code number - lag}. If one of
 * those is damaged or missing later, the cause was not a crash. A lag of 0 says nothing. Version 1 always has 0.
 *
 * <p>The checksum of the header is xored with the log's salt (see {@link DurableMark}), in version 1 with 0. Recovery
 * searches for headers behind a damaged record. Without the salt, a client could store bytes there that look like a header,
 * and so could a copy of another log that is stored as a value.
 */
final class LogRecord {
    static final short VERSION = 2;
    static final int HEADER_BYTES = 36;
    static final int MAX_LAG = 0xFFFF;
    static final int MAGIC = 0x424C_4F47; // "BLOG"

    /** Lengths and positions of records are multiples of this. */
    static final int ALIGNMENT = 4;

    private static final short VERSION_WITHOUT_LAG = 1;
    private static final int VERSION_OFFSET = 4;
    private static final int HEADER_CRC_OFFSET = HEADER_BYTES - 4;

    private LogRecord() {}

    /**
     * The header of a record.
     *
     * @param length of the whole record in bytes
     * @param count the number of entries
     * @param number the record's place in the log, from 1
     * @param durable the last record that was synced when this one was written; 0 if unknown
     * @param firstIndex the index of the first entry
     */
    record Header(int length, int count, long number, long durable, long firstIndex) {}

    /** The length of a record with these entries. */
    static int lengthOf(List<LogEntry> entries) {
        return Math.toIntExact(align(HEADER_BYTES + EntryBytes.lengthOf(Entries.copyOf(entries))));
    }

    private static long align(long length) {
        return (length + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /**
     * Reads the header at the buffer's position, and advances the position.
     *
     * @param salt of the log
     * @throws DamagedRecordException if it is damaged, or its version is unknown
     */
    static Header decodeHeader(ByteBuffer source, int salt) throws DamagedRecordException {
        if (source.remaining() < HEADER_BYTES) {
            throw new DamagedRecordException("a record is shorter than its header");
        }
        int start = source.position();
        CRC32C crc = new CRC32C();
        crc.update(source.array(), source.arrayOffset() + start, HEADER_CRC_OFFSET);
        int salted = source.getShort(start + VERSION_OFFSET) == VERSION_WITHOUT_LAG ? 0 : salt;
        if (((int) crc.getValue() ^ salted) != source.getInt(start + HEADER_CRC_OFFSET)) {
            throw new DamagedRecordException("the checksum of a record's header does not match");
        }
        int magic = source.getInt();
        short version = source.getShort();
        int lag = Short.toUnsignedInt(source.getShort());
        int length = source.getInt();
        int count = source.getInt();
        long number = source.getLong();
        Header header = new Header(length, count, number, lag == 0 ? 0 : number - lag, source.getLong());
        source.position(start + HEADER_BYTES);
        if (magic != MAGIC) {
            throw new DamagedRecordException("a record does not begin with the magic number of Balsa's log");
        }
        NewerDataException.check("a record of the log", version, VERSION);
        if (version != VERSION && (version != VERSION_WITHOUT_LAG || lag != 0)) {
            throw new DamagedRecordException(
                    "a record has format version " + version + ", but this version of Balsa reads " + VERSION);
        }
        if (length < HEADER_BYTES || count < 1 || number < 1 || header.firstIndex() < 1 || header.durable() < 0) {
            throw new DamagedRecordException("a record's header is not plausible: " + header);
        }
        return header;
    }

    /**
     * Reads and checks the entries of a record, and advances the position to its end.
     *
     * @param source limited to the record
     * @throws DamagedRecordException if any bit has changed
     */
    static List<LogEntry> decodeEntries(Header header, ByteBuffer source) throws DamagedRecordException {
        List<LogEntry> entries =
                new ArrayList<>(Math.min(header.count(), source.remaining() / EntryBytes.OVERHEAD_BYTES));
        for (int i = 0; i < header.count(); i++) {
            entries.add(EntryBytes.read(source, header.firstIndex() + i));
        }
        if (source.remaining() >= ALIGNMENT) {
            throw new DamagedRecordException("a record is longer than its entries");
        }
        while (source.hasRemaining()) {
            if (source.get() != 0) {
                throw new DamagedRecordException("the padding of a record is not zero");
            }
        }
        return entries;
    }

    /**
     * Reads and checks one entry of a record. The buffer's position is undefined afterwards.
     *
     * @param source limited to the record
     * @param index of the entry
     * @throws DamagedRecordException if the entry is damaged, or the record does not have it
     */
    static LogEntry decodeEntry(Header header, ByteBuffer source, long index) throws DamagedRecordException {
        if (index < header.firstIndex() || index - header.firstIndex() >= header.count()) {
            throw new DamagedRecordException("the record has only " + header.count() + " entries");
        }
        for (long before = header.firstIndex(); before < index; before++) {
            int payloadLength = source.remaining() < EntryBytes.OVERHEAD_BYTES ? -1 : source.getInt(source.position());
            if (payloadLength < 0 || payloadLength > source.remaining() - EntryBytes.OVERHEAD_BYTES) {
                throw new DamagedRecordException("the length of entry " + before + " is not plausible");
            }
            source.position(source.position() + EntryBytes.OVERHEAD_BYTES + payloadLength);
        }
        return EntryBytes.read(source, index);
    }
}
