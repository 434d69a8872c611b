package io.balsa.raft.internal.node.durability;

import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Says when to do the work that the syncs of a log left for later: in the next pause, or after 100 ms at the latest. Used by one task. */
final class IdleWork {
    /** A log without syncs for this time has a pause. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Clock clock;
    private final BooleanSupplier isLeft;
    private boolean planned;
    private long sinceNanos;
    private long lastSyncNanos;

    /** @param isLeft whether there is such work */
    IdleWork(Clock clock, BooleanSupplier isLeft) {
        this.clock = clock;
        this.isLeft = isLeft;
    }

    /** Notes a sync. */
    void synced() {
        lastSyncNanos = clock.nanoTime();
        if (!planned) {
            sinceNanos = lastSyncNanos;
        }
        planned = isLeft.getAsBoolean();
    }

    /** Notes that some of the work was done. The rest waits for another pause. */
    void done() {
        planned = false;
        synced();
    }

    /** How long until the work is due; {@link Long#MAX_VALUE} without any. */
    long nanos() {
        if (!planned) {
            return Long.MAX_VALUE;
        }
        long now = clock.nanoTime();
        long untilPause = lastSyncNanos + PAUSE_NANOS - now;
        return Math.max(0, Math.min(untilPause, sinceNanos + MAX_DELAY_NANOS - now));
    }
}
