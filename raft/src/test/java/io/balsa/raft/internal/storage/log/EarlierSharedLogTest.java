package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shared logs of earlier versions, which wrote the entries of groups without checksums of their own. */
@Tag("slow")
class EarlierSharedLogTest {
    private static final LogOptions SMALL = new LogOptions(64 << 10, 4096).ofGroups();
    private static final String STORE_ID = "00112233445566778899aabbccddeeff";
    private static final byte KIND_OF_UNCHECKED_ENTRIES = 2;

    /** The largest payload that earlier versions accepted. */
    private static final int LARGEST_BYTES =
            (8 << 20) - GroupRecord.APPEND_HEADER_BYTES - GroupRecord.UNCHECKED_OVERHEAD_BYTES;

    @TempDir
    Path directory;

    private static byte[] append(int group, LogEntry entry) {
        return ByteBuffer.allocate(
                        GroupRecord.APPEND_HEADER_BYTES + GroupRecord.UNCHECKED_OVERHEAD_BYTES + entry.payload().length)
                .put(GroupRecord.VERSION)
                .put(KIND_OF_UNCHECKED_ENTRIES)
                .putInt(group)
                .putInt(1)
                .putLong(entry.index())
                .putInt(entry.payload().length)
                .putLong(entry.term())
                .putLong(entry.timeMillis())
                .put(EntryBytes.code(entry.type()))
                .put(entry.payload())
                .array();
    }

    private void write(List<LogEntry> entries) {
        SegmentLogStorage.create(directory);
        try (LogStorage journal = SegmentLogStorage.open(directory, SMALL, Syncer.DISK)) {
            byte[] facts = GroupRecord.encode(new GroupRecord.Facts(1, 0, 1, 0, STORE_ID, "resting"));
            journal.append(List.of(new LogEntry(1, 1, EntryType.COMMAND, 0, facts)));
            for (LogEntry entry : entries) {
                journal.append(
                        List.of(new LogEntry(journal.lastIndex() + 1, 1, EntryType.COMMAND, 0, append(1, entry))));
            }
            journal.sync();
        }
    }

    private SharedGroupLogs open() {
        return SharedGroupLogs.open(
                SegmentLogStorage.open(directory, SMALL, Syncer.DISK), "test", STORE_ID, SMALL.segmentBytes());
    }

    @Test
    void isReadAndCompacted() throws Exception {
        List<LogEntry> entries = List.of(
                Entries.entry(1, 1),
                Entries.large(2, 1, LARGEST_BYTES),
                new LogEntry(3, 2, EntryType.NO_OP, 9, new byte[0]));
        write(entries);
        try (SharedGroupLogs logs = open()) {
            assertThat(logs.of("resting", STORE_ID).read(1, 3, Long.MAX_VALUE)).isEqualTo(entries);
            LogStorage busy = logs.of("busy", STORE_ID);
            while (SegmentFiles.list(directory).firstKey() == 1) {
                busy.append(List.of(Entries.large(busy.lastIndex() + 1, 1, 4 << 20)));
                busy.sync();
                busy.truncatePrefix(busy.lastIndex());
                logs.idle();
                assertThat(busy.lastIndex())
                        .as("entries before the beginning was copied")
                        .isLessThan(100);
            }
        }
        try (SharedGroupLogs logs = open()) {
            assertThat(logs.of("resting", STORE_ID).read(1, 3, Long.MAX_VALUE)).isEqualTo(entries);
        }
    }
}
