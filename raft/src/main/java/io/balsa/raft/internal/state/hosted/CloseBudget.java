package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.internal.port.SystemClock;
import java.time.Duration;

/**
 * How long the groups that close together may wait for their last snapshots. It runs from the first of these.
 * Thread-safe.
 */
public final class CloseBudget {
    /** A third of the 30 s after which Kubernetes kills a process by default. */
    public static final Duration LIMIT = Duration.ofSeconds(10);

    private boolean hasBegun;
    private long endNanos;

    /** Not positive once it is used up. */
    public synchronized long remainingNanos() {
        long now = SystemClock.INSTANCE.nanoTime();
        if (!hasBegun) {
            hasBegun = true;
            endNanos = now + LIMIT.toNanos();
        }
        return endNanos - now;
    }
}
