package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.lock.Capability;
import io.balsa.lock.backend.Holding;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The servers of locks: a single one, or a quorum. Thread-safe. Futures may
 * complete on network threads.
 */
interface Servers extends AutoCloseable {
    /** The class that uses the servers. */
    interface User {
        /** Called on the {@link Loop}'s thread when a lock may be free. */
        void mayBeFree(String key);

        /** Reports work that must end before the close, or a lock may be left at a server. */
        void isUnderWay(CompletableFuture<?> work);
    }

    /** The servers' names for messages. */
    String name();

    Set<Capability> capabilities();

    /** Makes one attempt. The future never fails. A grant may have expired already, which the caller must check. */
    CompletableFuture<Attempt> acquire(Acquisition acquisition);

    /**
     * Undoes the attempts of an acquisition that ended without the lock, including attempts that take effect later.
     *
     * @return completed when that is confirmed; may fail
     */
    CompletableFuture<?> abandon(Acquisition acquisition);

    /**
     * Extends a holding. Repeats the request until the request timeout. Fails with {@link RedisFailure}.
     *
     * @return false if the holding is over
     */
    CompletableFuture<Boolean> renew(Holding holding, long ttlMillis);

    /**
     * Releases a holding. Repeats the request until it is confirmed or the TTL is over at all servers.
     *
     * @return whether the lock was held until now; fails with {@link RedisFailure} if that remains unknown
     */
    CompletableFuture<Boolean> release(Holding holding);

    /** Whether a lock is held. Fails with {@link RedisFailure}. */
    CompletableFuture<Boolean> isLocked(String key);

    /** Starts reporting releases of a lock to the {@link User}. Called on the {@link Loop}'s thread for each attempt. */
    void listen(String key);

    /** Stops reporting releases of a lock. Called on the {@link Loop}'s thread. */
    void ignore(String key);

    @Override
    void close();
}
