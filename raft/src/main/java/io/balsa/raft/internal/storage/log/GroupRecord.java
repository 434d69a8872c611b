package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.transport.GroupNames;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * What an entry of the shared log says of one group.
 *
 * <pre>
 * every record  version 1 | kind 1 | number of the group 4
 * FACTS         replaced number 4 | first index 8 | last index 8 | store id 16 | name length 2 | name in UTF-8
 * APPEND        count 4 | first index 8 | entries as EntryBytes writes them
 * RESET, BEGIN  first index 8
 * COPY, REMOVE  nothing
 * </pre>
 *
 * <p>Numbers are big-endian. The journal entry that holds the record has a checksum for all of it. Earlier versions wrote an APPEND
 * as kind 2, whose entries have no checksums of their own. It is still read.
 */
sealed interface GroupRecord {
    /** The version of the format. */
    byte VERSION = 1;

    int HEADER_BYTES = 6;
    int APPEND_HEADER_BYTES = HEADER_BYTES + 12;
    /** The size of an entry of kind 2 without its payload. */
    int UNCHECKED_OVERHEAD_BYTES = 21;

    int STORE_ID_BYTES = 16;

    /** The size of {@link Facts} without the name. */
    int FACTS_BYTES = HEADER_BYTES + 20 + STORE_ID_BYTES + 2;

    /** The number of the group's records, from 1. A copy of its log has a number of its own. */
    int number();

    /**
     * Describes a group: its name, its data directory, and the first and last index of its log. The entries may all be in
     * earlier records.
     *
     * @param replaced the number whose records this copy replaces, or 0
     * @param firstIndex the first index of the log
     * @param lastIndex the last index, or one below the first if the log is empty
     * @param storeId of the group's data directory, in hexadecimal digits
     */
    record Facts(int number, int replaced, long firstIndex, long lastIndex, String storeId, String name)
            implements GroupRecord {}

    /** Consecutive entries. They replace all earlier entries at the first index and above. */
    record Append(int number, List<LogEntry> entries) implements GroupRecord {}

    /** The log was emptied. The next entry has this index. */
    record Reset(int number, long firstIndex) implements GroupRecord {}

    /** The log was truncated below an index. */
    record Begin(int number, long firstIndex) implements GroupRecord {}

    /** The following records with this number are a copy. It is unused until {@link Facts} say that it replaces the original. */
    record Copy(int number) implements GroupRecord {}

    /** All records with this number are deleted. */
    record Remove(int number) implements GroupRecord {}

    // The codes are part of the format.
    private static byte code(GroupRecord record) {
        return switch (record) {
            case Facts _ -> 1;
            case Append _ -> 7;
            case Reset _ -> 3;
            case Begin _ -> 4;
            case Copy _ -> 5;
            case Remove _ -> 6;
        };
    }

    /** The bytes of a record. */
    static byte[] encode(GroupRecord record) {
        byte[] name = record instanceof Facts facts ? facts.name().getBytes(StandardCharsets.UTF_8) : new byte[0];
        ByteBuffer target = ByteBuffer.allocate(lengthOf(record, name))
                .put(VERSION)
                .put(code(record))
                .putInt(record.number());
        switch (record) {
            case Append append -> encode(append.entries(), target);
            case Facts facts ->
                target.putInt(facts.replaced())
                        .putLong(facts.firstIndex())
                        .putLong(facts.lastIndex())
                        .put(HexFormat.of().parseHex(facts.storeId()))
                        .putShort((short) name.length)
                        .put(name);
            case Reset reset -> target.putLong(reset.firstIndex());
            case Begin begin -> target.putLong(begin.firstIndex());
            case Copy _, Remove _ -> {}
        }
        return target.array();
    }

    private static int lengthOf(GroupRecord record, byte[] name) {
        return switch (record) {
            case Append append -> {
                int length = APPEND_HEADER_BYTES;
                for (LogEntry entry : append.entries()) {
                    length += EntryBytes.lengthOf(entry);
                }
                yield length;
            }
            case Facts _ -> FACTS_BYTES + name.length;
            case Reset _, Begin _ -> HEADER_BYTES + 8;
            case Copy _, Remove _ -> HEADER_BYTES;
        };
    }

    private static void encode(List<LogEntry> entries, ByteBuffer target) {
        target.putInt(entries.size()).putLong(entries.get(0).index());
        for (LogEntry entry : entries) {
            EntryBytes.write(entry, target);
        }
    }

    /**
     * Reads a record.
     *
     * @throws DamagedRecordException if it is damaged or of an unknown kind
     */
    static GroupRecord decode(byte[] bytes) throws DamagedRecordException {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        require(source.remaining() >= HEADER_BYTES, "a record of a group is shorter than its header");
        byte version = source.get();
        NewerDataException.check("a record of a group", version, VERSION);
        require(
                version == VERSION,
                "a record of a group has format version " + version + ", but this version of Balsa reads " + VERSION);
        byte kind = source.get();
        int number = source.getInt();
        require(number > 0, "a group has the number " + number);
        GroupRecord record =
                switch (kind) {
                    case 1 -> decodeFacts(number, source);
                    case 2 -> decodeAppend(number, source, GroupRecord::readUncheckedEntry);
                    case 3 -> new Reset(number, index(source));
                    case 4 -> new Begin(number, index(source));
                    case 5 -> new Copy(number);
                    case 6 -> new Remove(number);
                    case 7 -> decodeAppend(number, source, EntryBytes::read);
                    default -> throw new DamagedRecordException("a record of a group has the unknown kind " + kind);
                };
        require(!source.hasRemaining(), "a record of a group is longer than its content");
        return record;
    }

    private static Facts decodeFacts(int number, ByteBuffer source) throws DamagedRecordException {
        require(source.remaining() >= FACTS_BYTES - HEADER_BYTES, "the facts of a group are too short");
        int replaced = source.getInt();
        long firstIndex = index(source);
        long lastIndex = source.getLong();
        byte[] storeId = new byte[STORE_ID_BYTES];
        source.get(storeId);
        int length = Short.toUnsignedInt(source.getShort());
        require(
                replaced >= 0 && replaced != number,
                "group number " + number + " replaces the invalid number " + replaced);
        require(lastIndex >= firstIndex - 1, "a log has entries " + firstIndex + " to " + lastIndex);
        require(length == source.remaining(), "the length of a group's name does not match the record");
        try {
            String name = StandardCharsets.UTF_8.newDecoder().decode(source).toString();
            GroupNames.check(name);
            return new Facts(
                    number, replaced, firstIndex, lastIndex, HexFormat.of().formatHex(storeId), name);
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new DamagedRecordException("the name of group number " + number + " is invalid: " + e.getMessage());
        }
    }

    private static long index(ByteBuffer source) throws DamagedRecordException {
        require(source.remaining() >= 8, "a record of a group ends before an index");
        long index = source.getLong();
        require(index > 0, "a log begins at " + index);
        return index;
    }

    private static Append decodeAppend(int number, ByteBuffer source, EntryReader reader)
            throws DamagedRecordException {
        require(source.remaining() >= 12, "a record of a group ends before its entries");
        int count = source.getInt();
        long firstIndex = index(source);
        require(
                count > 0
                        && count <= source.remaining() / UNCHECKED_OVERHEAD_BYTES
                        && firstIndex <= Long.MAX_VALUE - count,
                "a record of a group has " + count + " entries from " + firstIndex + " on");
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(reader.read(source, firstIndex + i));
        }
        return new Append(number, entries);
    }

    /** Reads one entry of an {@link Append}. */
    @FunctionalInterface
    interface EntryReader {
        LogEntry read(ByteBuffer source, long index) throws DamagedRecordException;
    }

    /** Reads {@code payload length 4 | term 8 | time 8 | type 1 | payload}. */
    private static LogEntry readUncheckedEntry(ByteBuffer source, long index) throws DamagedRecordException {
        if (source.remaining() < UNCHECKED_OVERHEAD_BYTES) {
            throw new DamagedRecordException("a record of a group ends before entry " + index);
        }
        int length = source.getInt();
        long term = source.getLong();
        long timeMillis = source.getLong();
        byte type = source.get();
        if (length < 0 || length > source.remaining() || term < 1) {
            throw new DamagedRecordException("entry " + index + " of term " + term + " has " + length + " bytes");
        }
        byte[] payload = new byte[length];
        source.get(payload);
        return new LogEntry(index, term, EntryBytes.type(type), timeMillis, payload);
    }

    private static void require(boolean holds, String what) throws DamagedRecordException {
        if (!holds) {
            throw new DamagedRecordException(what);
        }
    }
}
