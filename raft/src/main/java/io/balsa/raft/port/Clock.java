package io.balsa.raft.port;

/**
 * Monotonic time. Raft never uses the wall clock, because the wall clock may jump.
 *
 * <p>A lock backend passes one to {@code Holding.remainingNanos}. {@code System::nanoTime} is a clock, but one that
 * does not count the time for which the machine was suspended.
 */
public interface Clock {
    /**
     * Nanoseconds since a fixed point. This time never goes back, and continues while the process is stopped. It may stand
     * still while the whole machine is suspended. That is right for timeouts of this process and for its promises to other
     * servers: they then last longer, never shorter.
     */
    long nanoTime();

    /**
     * The time between two readings of {@link #nanoTime}, including the time for which the machine was suspended. It is
     * never less than the time that really passed. After a suspension it may be a few seconds more.
     *
     * <p>A server that holds a lease must measure it with this method: the time of a lease also passes while this machine is
     * suspended.
     */
    default long elapsedNanos(long earlierNanos, long laterNanos) {
        return laterNanos - earlierNanos;
    }

    /**
     * By how much a test has moved this clock forward so far. A server counts this time as a pause of its process, in which it could not receive
     * anything.
     */
    default long movedNanos() {
        return 0;
    }

    /** Whether a test has stopped this clock's machine. A server that waits for it does not count as hung. */
    default boolean isStopped() {
        return false;
    }

    /** {@link #elapsedNanos} from an earlier reading until now. */
    default long nanosSince(long earlierNanos) {
        return elapsedNanos(earlierNanos, nanoTime());
    }
}
