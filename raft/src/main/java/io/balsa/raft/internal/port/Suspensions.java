package io.balsa.raft.internal.port;

/** For how long a machine was suspended, and when by its own monotonic clock, which stood still meanwhile. Immutable. */
final class Suspensions {
    /** None so far. */
    static final Suspensions NONE = new Suspensions(new long[0], new long[0]);

    /** When there are more, the two oldest count as one: too long for readings from between them, never too short. */
    private static final int MOST = 64;

    /** What the clock showed when each was over, the oldest first. */
    private final long[] endNanos;

    private final long[] lengthNanos;

    private Suspensions(long[] endNanos, long[] lengthNanos) {
        this.endNanos = endNanos;
        this.lengthNanos = lengthNanos;
    }

    /** With one more, which is over by a reading of the clock. */
    Suspensions with(long newEndNanos, long newLengthNanos) {
        int dropped = endNanos.length == MOST ? 1 : 0;
        int kept = endNanos.length - dropped;
        long[] ends = new long[kept + 1];
        long[] lengths = new long[kept + 1];
        System.arraycopy(endNanos, dropped, ends, 0, kept);
        System.arraycopy(lengthNanos, dropped, lengths, 0, kept);
        if (dropped > 0) {
            lengths[0] += lengthNanos[0];
        }
        ends[kept] = newEndNanos;
        lengths[kept] = newLengthNanos;
        return new Suspensions(ends, lengths);
    }

    /** How much of the time between two readings of the clock it did not count. */
    long nanosBetween(long earlierNanos, long laterNanos) {
        long nanos = 0;
        for (int i = endNanos.length - 1; i >= 0 && endNanos[i] - earlierNanos > 0; i--) {
            if (laterNanos - endNanos[i] >= 0) {
                nanos += lengthNanos[i];
            }
        }
        return nanos;
    }
}
