package io.balsa.statemachine.internal.node;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The sum of the costs of the commands that a leader has admitted and not yet applied. Thread-safe. */
final class InFlightCosts {
    private final AtomicLong stateBytes = new AtomicLong();
    private final AtomicLong resultBytes = new AtomicLong();
    private final Map<String, Writes> largeWrites = new ConcurrentHashMap<>();
    private final InFlightReads reads = new InFlightReads();

    /** The large values that are being written to one key. */
    private record Writes(int count, int maxBytes) {
        /** Null if no write is left. */
        Writes plus(Writes other) {
            return count + other.count == 0
                    ? null
                    : new Writes(count + other.count, Math.max(maxBytes, other.maxBytes));
        }
    }

    void add(CommandCost cost) {
        change(cost, 1);
        if (!cost.reads().isEmpty()) {
            reads.add(cost.reads());
        }
    }

    void remove(CommandCost cost) {
        change(cost, -1);
        if (!cost.reads().isEmpty()) {
            reads.remove(cost.reads());
        }
    }

    /** What a command would add to the results of the commands that it may overtake. */
    long growthOfResultsBy(CommandCost cost) {
        return cost.largeWrites().isEmpty() ? 0 : reads.growthBy(cost.largeWrites());
    }

    /** Counts {@link #growthOfResultsBy} for a command that goes to the leader's queue. */
    void admitted(CommandCost cost) {
        if (!cost.largeWrites().isEmpty()) {
            reads.grow(cost.largeWrites());
        }
    }

    private void change(CommandCost cost, int sign) {
        stateBytes.addAndGet(sign * cost.stateBytes());
        if (cost.resultBytes() > 0) {
            resultBytes.addAndGet(sign * cost.resultBytes());
        }
        if (!cost.largeWrites().isEmpty()) {
            cost.largeWrites().forEach((key, bytes) -> largeWrites.merge(key, new Writes(sign, bytes), Writes::plus));
        }
    }

    long stateBytes() {
        return stateBytes.get();
    }

    long resultBytes() {
        return resultBytes.get() + reads.surplusBytes();
    }

    /** An upper bound of the large values that these commands write to a key; 0 if they write none. */
    int maxValueBytesOf(String key) {
        Writes writes = largeWrites.get(key);
        return writes == null ? 0 : writes.maxBytes();
    }
}
