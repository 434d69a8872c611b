package io.balsa.raft.internal.group.agreement;

import java.util.concurrent.TimeUnit;

/** Limits what the seals of all groups of a host write. The groups take turns. Thread-safe. */
public final class SealBudget {
    private static final long BYTES_PER_MILLISECOND = 256;

    /** The smallest snapshot still takes a block, an entry in its directory, and the markers in the log. */
    private static final long MIN_BYTES = 16 << 10;

    private boolean isUsed;
    private long freeNanos;

    /** For how long the snapshot of one seal takes the whole budget. */
    static long nanosFor(long snapshotBytes) {
        return TimeUnit.MILLISECONDS.toNanos(Math.ceilDiv(Math.max(MIN_BYTES, snapshotBytes), BYTES_PER_MILLISECOND));
    }

    /**
     * Books a seal, and returns when it is its turn. A follower books the seals that it gets too, so that the groups
     * which its host leads leave room for those.
     */
    synchronized long book(long snapshotBytes, long nowNanos) {
        long turnNanos = isUsed && freeNanos - nowNanos > 0 ? freeNanos : nowNanos;
        isUsed = true;
        freeNanos = turnNanos + nanosFor(snapshotBytes);
        return turnNanos;
    }
}
