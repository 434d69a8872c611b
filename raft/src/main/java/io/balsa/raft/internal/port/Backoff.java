package io.balsa.raft.internal.port;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff: delays that double from the first one up to a maximum. It has no state; the caller counts its failures.
 *
 * @param firstNanos the delay before the first retry; positive
 * @param maxNanos no delay is longer, not even the first
 */
public record Backoff(long firstNanos, long maxNanos) {
    public Backoff {
        if (firstNanos <= 0 || maxNanos <= 0) {
            throw new IllegalArgumentException(
                    "the delays of a backoff must be positive, not " + firstNanos + " and " + maxNanos + " ns");
        }
    }

    /** A backoff whose delays are given in milliseconds. */
    public static Backoff ofMillis(long firstMillis, long maxMillis) {
        return new Backoff(TimeUnit.MILLISECONDS.toNanos(firstMillis), TimeUnit.MILLISECONDS.toNanos(maxMillis));
    }

    /** A backoff whose delays are given as durations. */
    public static Backoff of(Duration first, Duration max) {
        return new Backoff(TimeUnit.NANOSECONDS.convert(first), TimeUnit.NANOSECONDS.convert(max));
    }

    /** The same backoff with another maximum. */
    public Backoff upTo(long otherMaxNanos) {
        return new Backoff(firstNanos, otherMaxNanos);
    }

    /**
     * The delay before a retry, without jitter.
     *
     * @param retries how many retries came before this one; 0 or less gives the first delay
     */
    public long delayNanos(int retries) {
        int doublings = Math.max(0, retries);
        boolean overflows = doublings >= Long.numberOfLeadingZeros(firstNanos);
        return overflows ? maxNanos : Math.min(maxNanos, firstNanos << doublings);
    }

    /** A random delay from half of {@link #delayNanos} to all of it, so that callers that failed together do not retry together. */
    public long jitteredNanos(int retries) {
        return jitteredNanos(retries, ThreadLocalRandom.current());
    }

    /** Like {@link #jitteredNanos(int)}, for code that must be reproducible from a seed. */
    public long jitteredNanos(int retries, RandomGenerator random) {
        long full = delayNanos(retries);
        return full / 2 + (long) (random.nextDouble() * (full / 2.0));
    }
}
