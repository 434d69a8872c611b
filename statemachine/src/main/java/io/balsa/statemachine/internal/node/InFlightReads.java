package io.balsa.statemachine.internal.node;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The values that the commands in flight will read into their results. Sessions take turns at the leader's log, so a
 * large write may overtake such a command, and enlarge a result whose cost was already counted. This class counts the
 * surplus until that command is applied. Thread-safe.
 */
final class InFlightReads {
    /** One read of one command. */
    static final class Read {
        private final String key;
        private final int countedBytes;

        /** Guarded by the {@link InFlightReads} that has it. */
        private int surplusBytes;

        /** @param countedBytes the bound of the value that the cost of the command assumes */
        Read(String key, int countedBytes) {
            this.key = key;
            this.countedBytes = countedBytes;
        }

        private int growthTo(int valueBytes) {
            return Math.max(0, valueBytes - countedBytes - surplusBytes);
        }
    }

    private final Map<String, Set<Read>> byKey = new HashMap<>();

    /** Written under the lock. */
    private volatile long surplusBytes;

    synchronized void add(List<Read> reads) {
        reads.forEach(
                read -> byKey.computeIfAbsent(read.key, key -> new HashSet<>()).add(read));
    }

    synchronized void remove(List<Read> reads) {
        long freed = 0;
        for (Read read : reads) {
            freed += read.surplusBytes;
            byKey.computeIfPresent(read.key, (key, all) -> all.remove(read) && all.isEmpty() ? null : all);
        }
        surplusBytes = surplusBytes - freed;
    }

    long surplusBytes() {
        return surplusBytes;
    }

    /** By how much the results may grow if values of these sizes are written first. */
    synchronized long growthBy(Map<String, Integer> writes) {
        long growth = 0;
        for (Map.Entry<String, Integer> write : writes.entrySet()) {
            for (Read read : byKey.getOrDefault(write.getKey(), Set.of())) {
                growth += read.growthTo(write.getValue());
            }
        }
        return growth;
    }

    /** Counts {@link #growthBy} for writes that were admitted. */
    synchronized void grow(Map<String, Integer> writes) {
        surplusBytes = surplusBytes + growthBy(writes);
        writes.forEach((key, bytes) ->
                byKey.getOrDefault(key, Set.of()).forEach(read -> read.surplusBytes += read.growthTo(bytes)));
    }
}
