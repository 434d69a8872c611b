package io.balsa.lock.redis;

import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.lock.backend.Holding;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call that requests a lock, and the future that its caller has. It completes once: granted, not free in time, failed, or cancelled by the
 * caller. Thread-safe.
 */
final class Acquisition extends CompletableFuture<Optional<Holding>> {
    private final String key;
    private final Duration ttl;
    private final long waitUntilNanos;
    private final long failAtNanos;
    private volatile String owner;
    private volatile RedisFailure failure;

    /**
     * @param owner unique to this acquisition
     * @param waitUntilNanos from this time on, a held lock ends the acquisition
     * @param failAtNanos from this time on, a failure ends the acquisition; not before {@code waitUntilNanos}
     */
    Acquisition(String key, String owner, Duration ttl, long waitUntilNanos, long failAtNanos) {
        this.key = key;
        this.owner = owner;
        this.ttl = ttl;
        this.waitUntilNanos = waitUntilNanos;
        this.failAtNanos = failAtNanos;
    }

    String key() {
        return key;
    }

    String owner() {
        return owner;
    }

    /**
     * Continues under a new owner name. A lock that was granted to the old owner is being released, and that release must not end
     * a later grant.
     */
    void askAs(String newOwner) {
        owner = newOwner;
    }

    Duration ttl() {
        return ttl;
    }

    /** The time at which a held lock, or a failure, ends the acquisition. */
    long untilNanos(boolean isFailing) {
        return isFailing ? failAtNanos : waitUntilNanos;
    }

    /** Notes a failed attempt. There is one at a time. */
    void failed(RedisFailure newFailure) {
        failure = newFailure.and(failure);
    }

    /** The combined failure of all failed attempts; null if no attempt failed. */
    RedisFailure failure() {
        return failure;
    }
}
