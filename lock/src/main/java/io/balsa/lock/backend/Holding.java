package io.balsa.lock.backend;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.Clock;
import io.balsa.statemachine.session.LockGrant;
import java.time.Duration;
import java.util.Objects;

/**
 * A held lock, as granted or last renewed. Immutable.
 *
 * @param key the key of the lock
 * @param id the unique id of this holding, in the format of the backend. A process that knows it can release the lock
 * @param token the fencing token, positive; {@link #NO_TOKEN} from a backend without {@link io.balsa.lock.Capability#FENCING}
 * @param ttl the TTL of the grant or renewal
 * @param sentNanos this process's monotonic clock ({@link System#nanoTime}) just before the acquire or renew request was sent.
 *     The backend started to count later, so the lease never outlives the lock
 */
public record Holding(String key, String id, long token, Duration ttl, long sentNanos) {
    /** The value for backends without tokens. */
    public static final long NO_TOKEN = 0;

    public Holding {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(ttl, "ttl");
    }

    /** The same holding after a renewal. */
    public Holding renewed(Duration newTtl, long newSentNanos) {
        return new Holding(key, id, token, newTtl, newSentNanos);
    }

    /**
     * The time of the monotonic clock at which the lease ends. It is before the end of the TTL, because the clocks of this
     * process and of the backend may differ by one part in {@link LockGrant#DRIFT_DIVISOR}. Does not include suspensions of this
     * machine; {@link #remainingNanos} does.
     */
    public long validUntilNanos() {
        return sentNanos + lifeNanos();
    }

    /** How long the lease is still valid; zero or negative if it has ended. Time that this machine was suspended counts. */
    public long remainingNanos(Clock clock) {
        return lifeNanos() - clock.nanosSince(sentNanos);
    }

    private long lifeNanos() {
        long ttlNanos = Durations.toNanos(ttl);
        return ttlNanos - ttlNanos / LockGrant.DRIFT_DIVISOR;
    }
}
