package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.platform.threads.Signal;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a group holds a slot of its host's {@link SnapshotBudget}. A silent follower, a blocked state or a huge snapshot keeps a slot from
 * other groups only for seconds. Used by {@link SnapshotTransfer} only.
 */
final class SnapshotSlot {
    /** A sender asks once a second, so a follower that works responds within this time. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SnapshotBudget budget;
    private final Signal wakeup;
    private boolean isWanted;
    private boolean isHeld;
    private long acquiredNanos;
    private long activeNanos;

    SnapshotSlot(SnapshotBudget budget, Signal wakeup) {
        this.budget = budget;
        this.wakeup = wakeup;
    }

    /** A transfer was requested or has begun, or a follower has responded. */
    void noteActivity(long nowNanos) {
        activeNanos = nowNanos;
    }

    /**
     * Requests or releases the slot, and returns whether the group holds it.
     *
     * @param hasQueued whether a transfer waits to begin
     * @param hasBegun whether one is in flight
     */
    boolean update(boolean hasQueued, boolean hasBegun, long nowNanos) {
        // A group keeps its place in the queue while it checks that its followers are still there.
        boolean isWaiting = isWanted && !isHeld;
        boolean wants = hasQueued || ((hasBegun || isWaiting) && !isSilent(nowNanos));
        if (!wants || (isHeld && nowNanos - acquiredNanos >= TURN_NANOS)) {
            release();
        }
        if (wants && !isHeld) {
            isWanted = true;
            isHeld = budget.tryAcquire(wakeup);
            acquiredNanos = nowNanos;
        }
        if (isHeld && !hasQueued && !hasBegun) {
            release();
        }
        return isHeld;
    }

    boolean isSilent(long nowNanos) {
        return nowNanos - activeNanos >= SILENCE_NANOS;
    }

    long idleNanos(long nowNanos) {
        return isWanted ? SILENCE_NANOS - (nowNanos - activeNanos) : Long.MAX_VALUE;
    }

    void release() {
        if (isWanted) {
            budget.release(wakeup);
        }
        isWanted = false;
        isHeld = false;
    }
}
