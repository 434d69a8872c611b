package io.balsa.lock;

import java.time.Duration;
import java.util.Optional;

/**
 * The time limits of {@link DistributedLock#withLock}. Start with {@link #waitAtMost}. A negative wait, and a TTL or hold time that is not
 * positive, cause an {@link IllegalArgumentException}. Immutable.
 *
 * @param maxWait how long to wait for all keys together; zero does not wait
 * @param ttl how long the locks outlive a process that has crashed or is disconnected. It does not limit the work
 * @param maxHold how long the work may hold the locks; empty for no limit
 */
public record LockTimes(Duration maxWait, Duration ttl, Optional<Duration> maxHold) {
    /** The shortest TTL that all backends accept. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    public LockTimes {
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("the wait for a lock is negative, " + maxWait + "; zero does not wait");
        }
        requirePositive("ttl", ttl);
        maxHold.ifPresent(time -> requirePositive("maximum hold time", time));
    }

    private static void requirePositive(String name, Duration time) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException("the " + name + " of a lock must be positive, not " + time);
        }
    }

    /** The given wait, a TTL of 10 s, and no maximum hold time. */
    public static LockTimes waitAtMost(Duration maxWait) {
        return new LockTimes(maxWait, DEFAULT_TTL, Optional.empty());
    }

    /**
     * The same times with a limit for work that hangs, counted from the last grant. The work is then notified as if a lock were lost. The locks are
     * released when it has stopped, or after one more second even if it has not.
     */
    public LockTimes holdAtMost(Duration newMaxHold) {
        return new LockTimes(maxWait, ttl, Optional.of(newMaxHold));
    }

    /** The same times with another TTL. */
    public LockTimes withTtl(Duration newTtl) {
        return new LockTimes(maxWait, newTtl, maxHold);
    }
}
