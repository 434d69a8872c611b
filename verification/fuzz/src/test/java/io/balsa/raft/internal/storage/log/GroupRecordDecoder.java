package io.balsa.raft.internal.storage.log;

import io.balsa.fuzz.Check;
import io.balsa.fuzz.Decoder;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The records of a shared log. A record that is accepted has exactly the bytes that encoding it gives. */
public final class GroupRecordDecoder implements Decoder {
    private static final int KIND_OFFSET = 1;
    /** Written by earlier versions only. */
    private static final byte KIND_OF_UNCHECKED_ENTRIES = 2;

    @Override
    public void decode(byte[] input) {
        GroupRecord record;
        try {
            record = GroupRecord.decode(input);
        } catch (DamagedRecordException refused) {
            return;
        }
        Check.that(record.number() > 0, "a group has a number");
        if (input[KIND_OFFSET] != KIND_OF_UNCHECKED_ENTRIES) {
            Check.same(input, GroupRecord.encode(record), "a record of a group");
        }
    }

    @Override
    public List<byte[]> seeds() {
        List<LogEntry> entries = new ArrayList<>();
        for (EntryType type : EntryType.values()) {
            entries.add(new LogEntry(
                    5L + entries.size(), 3, type, 1000, type == EntryType.COMMAND ? new byte[] {1, 2} : new byte[0]));
        }
        String storeId = "00112233445566778899aabbccddeeff";
        List<GroupRecord> records = List.of(
                new GroupRecord.Facts(1, 0, 1, 0, storeId, "orders"),
                new GroupRecord.Facts(7, 3, 20, 90, storeId, "Bücher"),
                new GroupRecord.Append(1, entries),
                new GroupRecord.Reset(1, 100),
                new GroupRecord.Begin(1, 6),
                new GroupRecord.Copy(8),
                new GroupRecord.Remove(Integer.MAX_VALUE));
        List<byte[]> seeds =
                new ArrayList<>(records.stream().map(GroupRecord::encode).toList());
        // Entry 5 of term 3, at time 1000, with two bytes, as earlier versions wrote it.
        seeds.add(HexFormat.of()
                .parseHex("0102" + "00000001" + "00000001" + "0000000000000005" + "00000002" + "0000000000000003"
                        + "00000000000003e8" + "02" + "0102"));
        return seeds;
    }
}
