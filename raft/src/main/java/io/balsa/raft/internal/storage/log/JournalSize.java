package io.balsa.raft.internal.storage.log;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Measures how many bytes a journal has from an entry on, accurate to 1/16 of a segment. Used with the journal's lock. */
final class JournalSize {
    private static final int MAX_STEP_BYTES = 64 << 10;
    private static final int STEPS_PER_SEGMENT = 16;

    /** The distance between two entries whose exact position is stored. */
    private final int stepBytes;

    private final NavigableMap<Long, Long> bytesBefore = new TreeMap<>();
    private long bytes;
    private long nextStepBytes;

    JournalSize(int segmentBytes) {
        stepBytes = Math.min(MAX_STEP_BYTES, segmentBytes / STEPS_PER_SEGMENT);
    }

    /** Adds the next entry. */
    void append(long index, int length) {
        if (bytes >= nextStepBytes) {
            nextStepBytes = bytes + stepBytes;
            bytesBefore.put(index, bytes);
        }
        bytes += length;
    }

    /** The number of bytes from an entry on, or from slightly before it. */
    long from(long index) {
        Map.Entry<Long, Long> before = bytesBefore.floorEntry(index);
        return bytes - (before == null ? 0 : before.getValue());
    }

    /** Forgets the entries below an index. */
    void forgetBelow(long index) {
        Long floor = bytesBefore.floorKey(index);
        if (floor != null) {
            bytesBefore.headMap(floor, false).clear();
        }
    }
}
