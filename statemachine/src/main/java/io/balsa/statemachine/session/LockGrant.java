package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.Clock;
import java.time.Duration;
import java.util.Objects;

/**
 * A lock that was granted or renewed, with the time for which this client may rely on it.
 *
 * @param id the lock and its holder
 * @param ttl the time for which it was granted
 * @param sentNanos the monotonic clock of this client ({@link System#nanoTime}) just before it asked for the lock or its
 *     renewal. The cluster counts the TTL from a later moment, so the lock ends for the client before it ends at the cluster
 */
public record LockGrant(LockId id, Duration ttl, long sentNanos) implements LockProof {
    /** The clocks of client and cluster may differ by 1% of the TTL. The client gives the lock up earlier by this time. */
    public static final int DRIFT_DIVISOR = 100;

    public LockGrant {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(ttl, "ttl");
    }

    @Override
    public LockId lockId() {
        return id;
    }

    /** The name of the lock. */
    public String name() {
        return id.name();
    }

    /** The fencing token. The protected resource must refuse a token that is smaller than the largest one it has seen. */
    public long token() {
        return id.token();
    }

    /**
     * The end of this grant by the monotonic clock of the client, in nanoseconds. It ends earlier if the machine was
     * suspended; see {@link #remaining}.
     */
    public long validUntilNanos() {
        return sentNanos + lifeNanos();
    }

    private long lifeNanos() {
        long ttlNanos = Durations.toNanos(ttl);
        return ttlNanos - ttlNanos / DRIFT_DIVISOR;
    }

    /**
     * The time for which the client may still rely on the lock; zero if it has ended. The time for which the machine was
     * suspended since the grant counts too.
     *
     * @param nowNanos the present reading of {@link System#nanoTime}
     */
    public Duration remaining(long nowNanos) {
        long reading = SystemClock.INSTANCE.nanoTime();
        long suspendedNanos = SystemClock.INSTANCE.elapsedNanos(sentNanos, reading) - (reading - sentNanos);
        return atLeastZero(validUntilNanos() - nowNanos - suspendedNanos);
    }

    /**
     * The time for which the client may still rely on the lock; zero if it has ended.
     *
     * @param clock the clock of the session
     */
    public Duration remaining(Clock clock) {
        return atLeastZero(lifeNanos() - clock.nanosSince(sentNanos));
    }

    private static Duration atLeastZero(long nanos) {
        return Duration.ofNanos(Math.max(0, nanos));
    }
}
