package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The clocks of the servers. Their speeds differ by no more than leases allow. */
final class PacedClocks {
    private final Random random;
    private final Map<NodeId, Long> percents = new HashMap<>();
    /** The last reading of each server's clock, in milliseconds. */
    private final Map<NodeId, Long> seen = new HashMap<>();

    /** The time that each clock did not count because its machine was suspended. */
    private final Map<NodeId, Long> uncounted = new HashMap<>();

    /** The suspended machines, and since when. */
    private final Map<NodeId, Long> suspended = new HashMap<>();

    /** The servers that do not know yet that they were suspended. */
    private final Set<NodeId> unaware = new HashSet<>();

    private long now;

    PacedClocks(Random random) {
        this.random = random;
    }

    /** Lets time pass, whether or not a server reads its clock. */
    void pass(long millis) {
        now += millis;
    }

    /** Suspends a machine and its clock. */
    void suspend(NodeId id) {
        suspended.put(id, now);
    }

    /** Wakes a machine, if it was suspended. */
    void resume(NodeId id) {
        Long since = suspended.remove(id);
        if (since != null) {
            uncounted.merge(id, now - since, Long::sum);
            unaware.add(id);
        }
    }

    /** Whether a server was suspended since it last read its clock. */
    boolean takeSuspension(NodeId id) {
        return unaware.remove(id);
    }

    /** Notes that a server starts to read its clock. */
    void started(NodeId id) {
        percents.computeIfAbsent(id, any -> 100L + random.nextInt(CoreOptions.USUAL_CLOCK_DRIFT_PERCENT + 1));
        seen.put(id, read(id));
    }

    /** How far a server's clock has advanced since the server last read it. */
    long takeMillis(NodeId id) {
        long read = read(id);
        long passed = read - seen.get(id);
        seen.put(id, read);
        return passed;
    }

    private long read(NodeId id) {
        return (now - uncounted.getOrDefault(id, 0L)) * percents.get(id) / 100;
    }
}
