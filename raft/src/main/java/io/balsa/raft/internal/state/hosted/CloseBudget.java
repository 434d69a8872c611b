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

    /** For the last seals of the groups that this host leads, which come before their handovers. */
    private static final Duration SEAL_LIMIT = Duration.ofSeconds(3);

    private final Countdown snapshots = new Countdown(LIMIT);
    private final Countdown seals = new Countdown(SEAL_LIMIT);

    private static final class Countdown {
        private final Duration limit;
        private boolean hasBegun;
        private long endNanos;

        Countdown(Duration limit) {
            this.limit = limit;
        }

        synchronized long remainingNanos() {
            long now = SystemClock.INSTANCE.nanoTime();
            if (!hasBegun) {
                hasBegun = true;
                endNanos = now + limit.toNanos();
            }
            return endNanos - now;
        }
    }

    /** Not positive once it is used up. */
    public long remainingNanos() {
        return snapshots.remainingNanos();
    }

    /** The same for the seals. */
    public long remainingSealNanos() {
        return seals.remainingNanos();
    }
}
