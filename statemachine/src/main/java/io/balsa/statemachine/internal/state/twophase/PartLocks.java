package io.balsa.statemachine.internal.state.twophase;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Locks names for parts of transactions: each name for one writer, or for any number of readers. */
final class PartLocks<N extends Comparable<N>> {
    /** The number of readers, or the negated log index of the part that writes. */
    private final NavigableMap<N, Long> holders = new TreeMap<>();

    boolean isFree(N name, boolean forWriting) {
        Long held = holders.get(name);
        return held == null || (!forWriting && held > 0);
    }

    /** @param index of the entry that prepared the part */
    void lock(N name, boolean forWriting, long index) {
        holders.merge(name, forWriting ? -index : 1, Long::sum);
    }

    void unlock(N name, boolean forWriting) {
        holders.computeIfPresent(name, (same, held) -> forWriting || held == 1 ? null : Long.valueOf(held - 1));
    }

    /** The log index of the part that writes a name; 0 if none does. */
    long writerOf(N name) {
        return Math.max(0, -holders.getOrDefault(name, 0L));
    }

    /** The locked names in order, beginning with the given one or the next; a view. */
    Iterable<N> from(N first) {
        return holders.tailMap(first, true).keySet();
    }
}
