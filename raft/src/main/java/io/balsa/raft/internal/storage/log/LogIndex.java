package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.EntryBytes;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Knows the record, its position and the term of each entry. Rebuilt when the log is opened. Safe for one writer and many
 * readers.
 *
 * <p>It takes 20 bytes for each record and 16 for each change of term, because a log may have many millions of entries. If it
 * also stores the position of each entry, that takes 4 bytes more for each.
 */
final class LogIndex {
    private static final int INITIAL_CAPACITY = 64;

    // Record r holds the entries from firstIndexes[r] to just below firstIndexes[r + 1]. Its entries above were
    // replaced
    // later.
    private long[] firstIndexes = new long[INITIAL_CAPACITY];
    private long[] places = new long[INITIAL_CAPACITY];
    private int[] lengths = new int[INITIAL_CAPACITY];
    private int records;
    private long bytes;

    // Entries from runStarts[r] to just below runStarts[r + 1] have the term runTerms[r].
    private long[] runStarts = new long[INITIAL_CAPACITY];
    private long[] runTerms = new long[INITIAL_CAPACITY];
    private int runs;

    private long firstIndex;
    private long lastIndex;

    /** The position of each entry within its record, behind the header. Null if it is not stored. */
    private int[] offsets;

    // All entries that change the members. There are few, and a server needs all of them when it starts.
    private final NavigableMap<Long, LogEntry> configurations = new TreeMap<>();

    /**
     * @param firstIndex of the first entry
     */
    LogIndex(long firstIndex) {
        this(firstIndex, false);
    }

    /** @param findsEntries whether to store the position of each entry; only for records in segments */
    LogIndex(long firstIndex, boolean findsEntries) {
        this.offsets = findsEntries ? new int[INITIAL_CAPACITY] : null;
        this.firstIndex = firstIndex;
        this.lastIndex = firstIndex - 1;
    }

    /**
     * The record of an entry.
     *
     * @param place where the record is: in a segment, or the index of a journal entry
     * @param length of the record in bytes
     * @param firstIndex of the record
     * @param lastIndex the last entry of the record that was not replaced later
     */
    record Location(long place, int length, long firstIndex, long lastIndex) {
        /** The number of the segment. Only for records in segments. */
        int segment() {
            return (int) (place >>> Integer.SIZE);
        }

        /** The position in the segment. Only for records in segments. */
        int position() {
            return (int) place;
        }
    }

    synchronized long firstIndex() {
        return firstIndex;
    }

    synchronized long lastIndex() {
        return lastIndex;
    }

    /** The total length of all records in bytes, including records of which some entries were replaced. */
    synchronized long bytes() {
        return bytes;
    }

    /** The total length of the records that hold a range of entries, as far as the log has them. */
    synchronized long recordBytes(long fromIndex, long toIndex) {
        long from = Math.max(fromIndex, firstIndex);
        long to = Math.min(toIndex, lastIndex);
        if (from > to) {
            return 0;
        }
        if (from == firstIndex && to == lastIndex) {
            return bytes;
        }
        long total = 0;
        for (int record = recordOf(from), last = recordOf(to); record <= last; record++) {
            total += lengths[record];
        }
        return total;
    }

    /** Like {@link #recordBytes}, with the padding and the replaced records between them. Only for records in segments. */
    synchronized long segmentBytes(long fromIndex, long toIndex) {
        long from = Math.max(fromIndex, firstIndex);
        long to = Math.min(toIndex, lastIndex);
        if (from > to) {
            return 0;
        }
        long total = 0;
        int end = recordOf(to) + 1;
        for (int first = recordOf(from); first < end; ) {
            long nextSegment = ((places[first] >>> Integer.SIZE) + 1) << Integer.SIZE;
            int found = Arrays.binarySearch(places, first, end, nextSegment);
            int next = found >= 0 ? found : -found - 1;
            total += places[next - 1] + lengths[next - 1] - places[first];
            first = next;
        }
        return total;
    }

    private int recordOf(long index) {
        return floor(firstIndexes, records, index);
    }

    /** The place of the first record. {@link Long#MAX_VALUE} if there is none. */
    synchronized long firstPlace() {
        return records == 0 ? Long.MAX_VALUE : places[0];
    }

    /** Adds a record in a segment. */
    void append(int segment, int position, int length, List<LogEntry> entries) {
        append(((long) segment << Integer.SIZE) | position, length, entries);
    }

    /** Adds a record. It replaces all entries at its first index and above. */
    synchronized void append(long place, int length, List<LogEntry> entries) {
        long first = entries.get(0).index();
        truncateFrom(first);
        if (records == firstIndexes.length) {
            resize();
        }
        firstIndexes[records] = first;
        places[records] = place;
        lengths[records] = length;
        records++;
        bytes += length;
        appendTermsAndConfigurations(Entries.copyOf(entries));
        lastIndex = first + entries.size() - 1;
        if (offsets != null) {
            appendOffsets(entries);
        }
    }

    private void resize() {
        int capacity = Math.max(INITIAL_CAPACITY, records * 2);
        firstIndexes = Arrays.copyOf(firstIndexes, capacity);
        places = Arrays.copyOf(places, capacity);
        lengths = Arrays.copyOf(lengths, capacity);
    }

    private void appendTermsAndConfigurations(Entries entries) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            appendTerm(entry.index(), entry.term());
            if (entry.type() == EntryType.CONFIGURATION) {
                configurations.put(entry.index(), entry);
            }
        }
    }

    private void appendOffsets(List<LogEntry> entries) {
        int needed = (int) (lastIndex - firstIndex + 1);
        if (needed > offsets.length) {
            offsets = Arrays.copyOf(offsets, Math.max(needed, offsets.length * 2));
        }
        int offset = 0;
        for (LogEntry entry : entries) {
            offsets[(int) (entry.index() - firstIndex)] = offset;
            offset += EntryBytes.lengthOf(entry);
        }
    }

    /**
     * The position of an entry in its record.
     *
     * @param offset behind the record's header
     * @param length up to the next entry, or to the end of the record
     */
    record Part(Location location, int offset, int length) {}

    /** The position of an entry. Empty if the index stores only its record. */
    synchronized Optional<Part> find(long index) {
        if (offsets == null || index < firstIndex || index > lastIndex) {
            return Optional.empty();
        }
        Location location = locate(index);
        int at = (int) (index - firstIndex);
        int end = index < location.lastIndex() ? offsets[at + 1] : location.length() - LogRecord.HEADER_BYTES;
        return Optional.of(new Part(location, offsets[at], end - offsets[at]));
    }

    private void truncateFrom(long index) {
        // The first record may begin below the log. It goes too if all entries from the log's first one on are
        // replaced.
        while (records > 0 && (firstIndexes[records - 1] >= index || index == firstIndex)) {
            records--;
            bytes -= lengths[records];
        }
        while (runs > 0 && runStarts[runs - 1] >= index) {
            runs--;
        }
        configurations.tailMap(index, true).clear();
    }

    /** Removes the entries below an index, which must be that of an entry. */
    synchronized void truncateBelow(long index) {
        int gone = floor(firstIndexes, records, index);
        for (int record = 0; record < gone; record++) {
            bytes -= lengths[record];
        }
        removeFirst(places, records, gone);
        System.arraycopy(lengths, gone, lengths, 0, records - gone);
        records = removeFirst(firstIndexes, records, gone);
        resize();
        int goneRuns = floor(runStarts, runs, index);
        removeFirst(runTerms, runs, goneRuns);
        runs = removeFirst(runStarts, runs, goneRuns);
        runStarts[0] = index;
        configurations.headMap(index, false).clear();
        if (offsets != null) {
            offsets = Arrays.copyOfRange(offsets, (int) (index - firstIndex), offsets.length);
        }
        firstIndex = index;
    }

    private static int removeFirst(long[] values, int count, int gone) {
        System.arraycopy(values, gone, values, 0, count - gone);
        return count - gone;
    }

    /** Removes all entries. The next record begins at this index. */
    synchronized void reset(long index) {
        records = 0;
        bytes = 0;
        resize();
        runs = 0;
        configurations.clear();
        firstIndex = index;
        lastIndex = index - 1;
    }

    synchronized List<LogEntry> configurations() {
        return List.copyOf(configurations.values());
    }

    private void appendTerm(long index, long term) {
        if (runs > 0 && runTerms[runs - 1] == term) {
            return;
        }
        if (runs == runStarts.length) {
            runStarts = Arrays.copyOf(runStarts, runs * 2);
            runTerms = Arrays.copyOf(runTerms, runs * 2);
        }
        runStarts[runs] = index;
        runTerms[runs] = term;
        runs++;
    }

    synchronized long termAt(long index) {
        return runTerms[floor(runStarts, runs, index)];
    }

    synchronized Location locate(long index) {
        int record = floor(firstIndexes, records, index);
        long last = record + 1 < records ? firstIndexes[record + 1] - 1 : lastIndex;
        return new Location(places[record], lengths[record], firstIndexes[record], last);
    }

    /**
     * Whether the log still has these entries, which were read from disk: their terms must match. False also if the writer
     * replaced them meanwhile, see {@link #isAt}.
     */
    synchronized boolean agreesWith(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.index() < firstIndex || entry.index() > lastIndex || termAt(entry.index()) != entry.term()) {
                return false;
            }
        }
        return true;
    }

    /** Whether the record of an entry is still the same. */
    synchronized boolean isAt(long index, Location location) {
        return index >= firstIndex && index <= lastIndex && locate(index).equals(location);
    }

    private static int floor(long[] starts, int count, long wanted) {
        int found = Arrays.binarySearch(starts, 0, count, wanted);
        return found >= 0 ? found : -found - 2;
    }
}
