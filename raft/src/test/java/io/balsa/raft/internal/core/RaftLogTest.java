package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Records;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The entries that a log keeps in memory. */
class RaftLogTest {
    private static final int MAX_CACHED_BYTES = 10_000;
    private static final int ENTRY_BYTES = 1_000;

    private final Stored stored = new Stored();
    private final RaftLog log = new RaftLog(stored, Optional.empty(), options());

    private static CoreOptions options() {
        return Records.with(CoreCluster.usualOptions(1).get(0), Map.of("maxCachedBytes", MAX_CACHED_BYTES));
    }

    private void append(int entries) {
        for (int i = 0; i < entries; i++) {
            log.append(List.of(new LogEntry(log.lastIndex() + 1, 1, EntryType.COMMAND, 1, new byte[ENTRY_BYTES])));
        }
        Ready.Append append = log.takeAppend().orElseThrow();
        stored.entries.addAll(append.entries());
        log.persisted(append.sequence());
    }

    @Test
    void durableCommittedEntriesLeaveMemoryEvenIfTheStateMachineLags() {
        List<LogEntry> applied = new ArrayList<>(log.takeCommitted());
        for (int round = 0; round < 100; round++) {
            append(5);
            log.commitTo(log.lastIndex());
            // The log gives out as many entries as the limit allows. They are never applied.
            applied.addAll(log.takeCommitted());
            assertThat(log.cachedBytes()).isLessThan(2 * MAX_CACHED_BYTES);
        }
        assertThat(applied).hasSizeLessThan(30);

        // The state machine catches up. The log reads the entries from the disk again.
        while (applied.size() < 500) {
            log.applied(applied.size());
            applied.addAll(log.takeCommitted());
        }
        assertThat(applied).isEqualTo(stored.entries);
    }

    @Test
    void uncommittedEntriesStayInMemory() {
        append(100);
        assertThat(log.cachedBytes()).isGreaterThan(100 * ENTRY_BYTES);
        log.commitTo(50);
        append(1);
        assertThat(log.cachedBytes()).isBetween(51L * ENTRY_BYTES, 60L * ENTRY_BYTES);
    }

    @Test
    void aSmallCacheKeepsFewSpareEntries() {
        CoreOptions ofMany = Records.with(options(), Map.of("maxCachedBytes", 1L << 20));
        RaftLog small = new RaftLog(stored, Optional.empty(), ofMany);
        for (int i = 1; i <= 100; i++) {
            small.append(new LogEntry(i, 1, EntryType.COMMAND, 1, new byte[ENTRY_BYTES]));
        }
        small.persisted(small.takeAppend().orElseThrow().sequence());
        small.commitTo(100);
        small.takeCommitted();

        small.release(Long.MAX_VALUE);

        assertThat(small.cachedBytes()).isBetween(15L << 10, 16L << 10);
    }

    @Test
    void entriesThatNoFollowerNeedsLeaveMemory() {
        RaftLog large = new RaftLog(
                stored, Optional.empty(), CoreCluster.usualOptions(1).get(0));
        for (int i = 1; i <= 1_000; i++) {
            large.append(new LogEntry(i, 1, EntryType.COMMAND, 1, new byte[ENTRY_BYTES]));
        }
        Ready.Append append = large.takeAppend().orElseThrow();
        stored.entries.addAll(append.entries());
        large.commitTo(900);
        large.release(Long.MAX_VALUE);
        assertThat(large.firstCachedIndex())
                .as("nothing is durable or applied yet")
                .isEqualTo(1);

        large.persisted(append.sequence());
        large.takeCommitted();
        large.release(500);
        assertThat(large.firstCachedIndex()).isEqualTo(500);
        assertThat(large.entries(499, 10 * ENTRY_BYTES).get(0)).isEqualTo(stored.entries.get(498));

        large.release(Long.MAX_VALUE);
        assertThat(large.cachedBytes()).isBetween(200L << 10, 256L << 10);
    }

    /** The entries on the disk. */
    private static final class Stored implements LogReader {
        private final List<LogEntry> entries = new ArrayList<>();

        @Override
        public long firstIndex() {
            return 1;
        }

        @Override
        public long lastIndex() {
            return entries.size();
        }

        @Override
        public long termAt(long index) {
            return entries.get((int) index - 1).term();
        }

        @Override
        public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
            List<LogEntry> read = new ArrayList<>();
            long bytes = 0;
            for (LogEntry entry : entries.subList((int) fromIndex - 1, (int) toIndex)) {
                bytes += entry.sizeInBytes();
                if (bytes > maxBytes && !read.isEmpty()) {
                    break;
                }
                read.add(entry);
            }
            return read;
        }

        @Override
        public List<LogEntry> configurations() {
            return List.of();
        }
    }
}
