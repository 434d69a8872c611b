package io.balsa.raft.internal.port.storage;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.InvariantViolation;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The bytes of an entry. They are the same on disk, between servers, and in a log that groups share.
 *
 * <pre>
 * payload length 4 | term 8 | index 8 | time 8 | type 1 | payload | CRC32C 4
 * </pre>
 *
 * <p>Numbers are big-endian. The checksum that the leader computed stays with the entry. Each server compares it when it receives the
 * entry, writes it to disk, sends it on or reads it. So a bit that flips on the way is found, even in memory.
 */
public final class EntryBytes {
    /** The bytes of an entry without its payload. */
    public static final int OVERHEAD_BYTES = 33;

    private static final int CHECKSUM_BYTES = 4;

    private EntryBytes() {}

    /** The number of bytes of an entry. */
    public static int lengthOf(LogEntry entry) {
        return OVERHEAD_BYTES + entry.payload().length;
    }

    /** The number of bytes of all entries. */
    public static long lengthOf(Entries entries) {
        return (long) entries.size() * OVERHEAD_BYTES + entries.payloadBytes();
    }

    /**
     * Splits entries into consecutive parts of a limited size. A larger entry is a part by itself.
     *
     * @param addedBytes what each entry counts beside its own bytes
     */
    public static void split(Entries entries, long maxBytes, int addedBytes, Consumer<Entries> parts) {
        int from = 0;
        if (lengthOf(entries) + (long) entries.size() * addedBytes > maxBytes) {
            long bytes = 0;
            for (int i = 0; i < entries.size(); i++) {
                long more = (long) lengthOf(entries.get(i)) + addedBytes;
                if (i > from && bytes + more > maxBytes) {
                    parts.accept(entries.slice(from, i));
                    from = i;
                    bytes = 0;
                }
                bytes += more;
            }
        }
        parts.accept(entries.slice(from, entries.size()));
    }

    /** Writes entries one after the other, like {@link #write(LogEntry, ByteBuffer)}. */
    public static void write(Entries entries, ByteBuffer target) {
        for (int i = 0; i < entries.size(); i++) {
            write(entries.get(i), target);
        }
    }

    /**
     * Writes an entry at the buffer's position, and advances the position. The buffer must be big-endian and have room.
     *
     * @throws InvariantViolation if the entry has changed since its checksum was first computed. Then the node must halt: it no longer
     *     knows what it has promised to store
     */
    public static void write(LogEntry entry, ByteBuffer target) {
        int start = target.position();
        target.putInt(entry.payload().length)
                .putLong(entry.term())
                .putLong(entry.index())
                .putLong(entry.timeMillis())
                .put(code(entry.type()))
                .put(entry.payload());
        int checksum = checksum(target, start, target.position());
        // Another thread that encodes the same entry may store its checksum at any moment, so it is read only once.
        int remembered = entry.checksum();
        if (remembered != checksum) {
            Invariant.check(
                    remembered == LogEntry.NO_CHECKSUM,
                    "entry %d of term %d has changed in memory: the memory of this machine is faulty, or a program changed a command after"
                            + " it had proposed it",
                    entry.index(),
                    entry.term());
            entry.rememberChecksum(checksum);
        }
        target.putInt(checksum);
    }

    /**
     * Reads and checks the entry at the buffer's position, and advances the position.
     *
     * @param index the index that the entry must have
     * @throws DamagedRecordException if the entry is damaged, or has another index
     */
    public static LogEntry read(ByteBuffer source, long index) throws DamagedRecordException {
        int start = source.position();
        if (source.remaining() < OVERHEAD_BYTES) {
            throw new DamagedRecordException("the bytes end before entry " + index);
        }
        int payloadLength = source.getInt();
        if (payloadLength < 0 || payloadLength > source.limit() - start - OVERHEAD_BYTES) {
            throw new DamagedRecordException("the length of entry " + index + " is not plausible: " + payloadLength);
        }
        int end = start + OVERHEAD_BYTES - CHECKSUM_BYTES + payloadLength;
        int checksum = source.getInt(end);
        if (checksum(source, start, end) != checksum) {
            throw new DamagedRecordException("the checksum of entry " + index + " does not match");
        }
        long term = source.getLong();
        long storedIndex = source.getLong();
        long timeMillis = source.getLong();
        EntryType type = type(source.get());
        if (storedIndex != index || index < 1 || term < 1) {
            throw new DamagedRecordException(
                    "entry " + index + " has the index " + storedIndex + " and the term " + term);
        }
        byte[] payload = new byte[payloadLength];
        source.get(payload);
        source.position(end + CHECKSUM_BYTES);
        LogEntry entry = new LogEntry(index, term, type, timeMillis, payload);
        entry.rememberChecksum(checksum);
        return entry;
    }

    /** The checksum of some bytes of a buffer. Leaves position and limit unchanged. */
    private static int checksum(ByteBuffer bytes, int from, int to) {
        int position = bytes.position();
        int limit = bytes.limit();
        CRC32C crc = new CRC32C();
        crc.update(bytes.limit(to).position(from));
        bytes.limit(limit).position(position);
        return (int) crc.getValue();
    }

    /** The code of a type. The codes are part of the format: they stay when constants are added or moved. */
    public static byte code(EntryType type) {
        return switch (type) {
            case NO_OP -> 1;
            case COMMAND -> 2;
            case CLOCK -> 3;
            case CONFIGURATION -> 4;
        };
    }

    /**
     * The type with a code.
     *
     * @throws DamagedRecordException if there is none
     */
    public static EntryType type(byte code) throws DamagedRecordException {
        return switch (code) {
            case 1 -> EntryType.NO_OP;
            case 2 -> EntryType.COMMAND;
            case 3 -> EntryType.CLOCK;
            case 4 -> EntryType.CONFIGURATION;
            default -> throw new DamagedRecordException("an entry has the unknown type " + code);
        };
    }
}
