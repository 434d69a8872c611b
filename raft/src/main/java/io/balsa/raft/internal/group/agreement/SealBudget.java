package io.balsa.raft.internal.group.agreement;

import java.util.concurrent.TimeUnit;

/** Limits what the seals of all groups of a host write. The groups take turns. Thread-safe. */
public final class SealBudget {
    private static final long BYTES_PER_MILLISECOND = 256;

    /** What a seal writes beside its state: the blocks of a new file and its directory, and the markers in the log. */
    private static final long OVERHEAD_BYTES = 32 << 10;

    /** Other hosts don't wait for this budget, so their seals must not postpone its own without end. */
    private static final long MAX_CHARGED_NANOS = TimeUnit.MINUTES.toNanos(5);

    private boolean isUsed;
    private long freeNanos;

    /** For how long the snapshot of one seal takes the whole budget. */
    static long nanosFor(long snapshotBytes) {
        return TimeUnit.MILLISECONDS.toNanos(Math.ceilDiv(OVERHEAD_BYTES + snapshotBytes, BYTES_PER_MILLISECOND));
    }

    /** Books a seal of a group that this host leads, and returns when it is its turn. */
    synchronized long book(long snapshotBytes, long nowNanos) {
        long turnNanos = isUsed && freeNanos - nowNanos > 0 ? freeNanos : nowNanos;
        isUsed = true;
        freeNanos = turnNanos + nanosFor(snapshotBytes);
        return turnNanos;
    }

    /** Counts a seal that another host has begun, so that the groups which this host leads leave room for it. */
    synchronized void charge(long snapshotBytes, long nowNanos) {
        if (!isUsed || freeNanos - nowNanos < MAX_CHARGED_NANOS) {
            book(snapshotBytes, nowNanos);
        }
    }
}
