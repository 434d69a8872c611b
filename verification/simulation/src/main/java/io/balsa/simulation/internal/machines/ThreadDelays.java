package io.balsa.simulation.internal.machines;

import java.util.SplittableRandom;

/**
 * How long the threads of one client wait for a CPU. Its loop, its timer and its callers each get their own delays, so their tasks reach the loop in
 * another order with each seed, and callers see the client while tasks are still queued.
 */
public final class ThreadDelays {
    private static final long WAKE_UP_NANOS = 20_000;
    private static final long PREEMPTION_NANOS = 3_000_000;
    private static final long STALL_NANOS = 40_000_000;

    private final SplittableRandom random;
    private final boolean isEmbedded;
    private final boolean isBusy;

    public ThreadDelays(SplittableRandom random) {
        this.random = random;
        this.isEmbedded = random.nextInt(4) == 0;
        this.isBusy = random.nextBoolean();
    }

    /** Whether the thread that finds the loop idle runs it, as in a client without a network thread. */
    public boolean isEmbedded() {
        return isEmbedded;
    }

    /** The time until a thread runs that has just got work. */
    public long nextNanos() {
        int draw = isBusy ? random.nextInt(64) : Integer.MAX_VALUE;
        return 1 + random.nextLong(draw == 0 ? STALL_NANOS : draw < 16 ? PREEMPTION_NANOS : WAKE_UP_NANOS);
    }
}
