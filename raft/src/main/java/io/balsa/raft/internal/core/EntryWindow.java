package io.balsa.raft.internal.core;

import io.balsa.raft.core.LogEntry;
import java.util.List;

/**
 * The newest entries of a log, consecutive and in memory. Entries are appended and truncated at the end, and evicted at the
 * beginning.
 */
final class EntryWindow {
    private static final int INITIAL_CAPACITY = 64;

    private LogEntry[] ring = new LogEntry[INITIAL_CAPACITY];
    /**
     * For each entry, the total size of the entries from the first one that this window held up to this one. The size of a
     * range is then the difference of two numbers, without a look at its entries.
     */
    private long[] ends = new long[INITIAL_CAPACITY];

    private long firstIndex;
    private int size;
    /** The value in {@link #ends} before the first entry. */
    private long begin;

    /** The value in {@link #ends} of the last entry. */
    private long end;

    EntryWindow(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return firstIndex + size - 1;
    }

    long bytes() {
        return end - begin;
    }

    /** The size of the entries from an index on. The index is in the window or just after it. */
    long bytesFrom(long index) {
        return end - (index == firstIndex ? begin : ends[slot(index - 1)]);
    }

    LogEntry get(long index) {
        Invariant.check(
                index >= firstIndex && index <= lastIndex(),
                "entry %d is in the window that ends at %d",
                index,
                lastIndex());
        return ring[slot(index)];
    }

    void append(LogEntry entry) {
        Invariant.check(entry.index() == lastIndex() + 1, "entry %d follows entry %d", entry.index(), lastIndex());
        if (size == ring.length) {
            resize();
        }
        int slot = slot(entry.index());
        end += entry.sizeInBytes();
        ring[slot] = entry;
        ends[slot] = end;
        size++;
    }

    /** Removes all entries from an index on. */
    void truncateFrom(long index) {
        while (size > 0 && lastIndex() >= index) {
            ring[slot(lastIndex())] = null;
            size--;
            end = size == 0 ? begin : ends[slot(lastIndex())];
        }
        if (index < firstIndex) {
            firstIndex = index;
        }
    }

    /** Removes the oldest entry. */
    void evictFirst() {
        int slot = slot(firstIndex);
        begin = ends[slot];
        ring[slot] = null;
        size--;
        firstIndex++;
    }

    /**
     * Consecutive entries from {@code fromIndex} to at most {@code toIndex}. They end before an entry that would exceed
     * {@code maxBytes}, but there is at least one.
     */
    List<LogEntry> slice(long fromIndex, long toIndex, long maxBytes) {
        Invariant.check(
                fromIndex >= firstIndex && fromIndex <= toIndex && toIndex <= lastIndex(),
                "entries from %d to %d are in the window",
                fromIndex,
                toIndex);
        long from = fromIndex == firstIndex ? begin : ends[slot(fromIndex - 1)];
        long last = toIndex;
        if (ends[slot(last)] - from > maxBytes) {
            last = lastWithin(fromIndex, last, from + maxBytes);
        }
        LogEntry[] entries = new LogEntry[(int) (last - fromIndex + 1)];
        int first = slot(fromIndex);
        int beforeWrap = Math.min(entries.length, ring.length - first);
        System.arraycopy(ring, first, entries, 0, beforeWrap);
        System.arraycopy(ring, 0, entries, beforeWrap, entries.length - beforeWrap);
        return Entries.of(entries, ends[slot(last)] - from);
    }

    /** The last entry whose value in {@link #ends} is at most {@code place}; at least the first entry. */
    private long lastWithin(long fromIndex, long toIndex, long place) {
        long low = fromIndex;
        long high = toIndex;
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (ends[slot(middle)] <= place) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Moves the entries to the smallest ring that has a free slot. */
    void resize() {
        LogEntry[] newRing = new LogEntry[Math.max(INITIAL_CAPACITY, Integer.highestOneBit(size) * 2)];
        long[] newEnds = new long[newRing.length];
        for (long index = firstIndex; index <= lastIndex(); index++) {
            int slot = (int) (index & (newRing.length - 1));
            newRing[slot] = ring[slot(index)];
            newEnds[slot] = ends[slot(index)];
        }
        ring = newRing;
        ends = newEnds;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }
}
