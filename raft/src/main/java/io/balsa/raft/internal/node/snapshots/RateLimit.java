package io.balsa.raft.internal.node.snapshots;

import java.util.concurrent.TimeUnit;

/** Limits a stream to a number of bytes a second, with bursts of a tenth of a second at most. Not thread-safe. */
final class RateLimit {
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int BURSTS_PER_SECOND = 10;

    private final long bytesPerSecond;
    private long freeNanos;
    /** Null unless the stream also counts for the limit of a host. */
    private SnapshotBudget shared;

    /** @param nowNanos a reading of the clock that later calls use too */
    RateLimit(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.freeNanos = nowNanos;
    }

    void shareWith(SnapshotBudget budget) {
        shared = budget;
    }

    /** How long to wait before more bytes may be sent; 0 or less for not at all. */
    long nanosUntilFree(long nowNanos) {
        return freeNanos - nowNanos;
    }

    /** Notes that bytes are sent now. */
    void take(int bytes, long nowNanos) {
        // Time without sending allows a short burst only.
        long earliest = nowNanos - NANOS_PER_SECOND / BURSTS_PER_SECOND;
        long from = freeNanos - earliest < 0 ? earliest : freeNanos;
        freeNanos = from + (long) ((double) bytes * NANOS_PER_SECOND / bytesPerSecond);
        if (shared != null) {
            freeNanos = nowNanos + Math.max(freeNanos - nowNanos, shared.take(bytes, nowNanos));
        }
    }
}
