package io.balsa.simulation.internal.cluster;

import io.balsa.simulation.internal.world.World;
import java.util.SplittableRandom;

/**
 * Machines with more running programs than processors. Each server repeatedly waits for a processor, and then runs for
 * some milliseconds.
 */
final class BusyMachines {
    private static final long MILLI = 1_000_000;
    private static final long LONGEST_WAIT_NANOS = 600 * MILLI;
    private static final long LONGEST_RUN_NANOS = 20 * MILLI;

    private final Cluster cluster;
    private final World world;
    private final SplittableRandom random;
    private int period;
    private long maxWaitNanos;

    BusyMachines(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("busy machines");
    }

    /** Makes all machines busy for a time. */
    void begin(long nanos) {
        begin(nanos, LONGEST_WAIT_NANOS);
    }

    /**
     * Makes all machines as busy as a leader must endure. That depends on the shortest election timeout: a follower that runs is right to
     * replace a leader that is silent for two of them.
     */
    void beginTolerably(long nanos) {
        long timeoutNanos = cluster.nodes().stream()
                .mapToLong(node -> node.electionTimeout().toNanos())
                .min()
                .orElseThrow();
        begin(nanos, Math.min(LONGEST_WAIT_NANOS, timeoutNanos / 5 * 6));
    }

    private void begin(long nanos, long newMaxWaitNanos) {
        maxWaitNanos = newMaxWaitNanos;
        period++;
        int begun = period;
        long untilNanos = world.nowNanos() + nanos;
        cluster.nodes().forEach(node -> waitForProcessor(node, begun, untilNanos));
    }

    /** Ends that: from now on every server has a processor. */
    void end() {
        period++;
    }

    private void waitForProcessor(SimulatedNode node, int begun, long untilNanos) {
        if (period != begun || world.nowNanos() >= untilNanos) {
            return;
        }
        long wait = random.nextLong(maxWaitNanos);
        node.standStill(wait);
        world.after(wait + random.nextLong(LONGEST_RUN_NANOS), () -> waitForProcessor(node, begun, untilNanos));
    }
}
