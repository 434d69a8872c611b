package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.storage.log.DurableMark.Base;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;

/** Knows the first record of each segment, and so the segments at which the log can begin. Used by one thread. */
final class SegmentStarts {
    private final NavigableMap<Integer, Base> starts = new TreeMap<>();

    /** Adds a record. Only the first of each segment counts. */
    void note(int segment, long recordsBefore, long firstIndex) {
        starts.computeIfAbsent(segment, unused -> new Base(segment, recordsBefore, firstIndex));
    }

    /**
     * The last segment at which the log can begin if it must keep all entries from an index on. Empty if that is not behind
     * its present beginning.
     *
     * @param wanted the index of an entry of the log
     */
    Optional<Base> lastBefore(LogIndex index, long wanted) {
        int segment = index.locate(wanted).segment();
        for (Base start : starts.headMap(segment, true).descendingMap().values()) {
            if (start.firstIndex() <= index.firstIndex()) {
                return Optional.empty();
            }
            if (isWhereEntriesPass(index, start)) {
                return Optional.of(start);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether all entries from the segment's first index on are in this segment or later ones, and all entries below are in
     * earlier ones. This is false if the segment begins with entries that were replaced: without the segments before it, its
     * first record would follow entries that are missing.
     */
    private static boolean isWhereEntriesPass(LogIndex index, Base start) {
        long first = start.firstIndex();
        if (first <= index.firstIndex() || first > index.lastIndex()) {
            return false;
        }
        LogIndex.Location there = index.locate(first);
        return there.segment() == start.segment()
                && there.firstIndex() == first
                && index.locate(first - 1).segment() < start.segment();
    }

    /** The segments that have records. */
    NavigableSet<Integer> segments() {
        return starts.navigableKeySet();
    }

    /** Forgets the segments below a number. */
    void forgetBelow(int segment) {
        starts.headMap(segment, false).clear();
    }
}
