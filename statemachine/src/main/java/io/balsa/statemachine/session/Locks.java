package io.balsa.statemachine.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The locks of the cluster: mutexes, read-write locks and semaphores. They are granted strictly in the order of requests,
 * each with a time to live and a fencing token.
 *
 * <p>This is the plain protocol. Applications use the module {@code lock}, whose leases renew themselves and report their
 * loss.
 *
 * <p>Locks are not reentrant: each call that acquires is a new holder, also within one session, and excludes the earlier
 * ones. So a reader can't become a writer by a second call. It would wait for itself; release the read lock first.
 */
public interface Locks {
    /**
     * Acquires a lock. Two calls of the same session exclude each other.
     *
     * @return the grant, valid for nearly the TTL of the request; empty if the lock was not free in time
     * @throws InvalidRequestException if the lock is of another kind at present, if the cluster does not accept a value, or
     *     if its servers are too old for shared locks and semaphores
     */
    Optional<LockGrant> acquire(LockRequest request);

    /**
     * Like {@link #acquire(LockRequest)}. Cancelling or completing the future ends the wait, and releases the lock if it was
     * granted meanwhile.
     */
    CompletableFuture<Optional<LockGrant>> acquireAsync(LockRequest request);

    /**
     * Acquires a lock exclusively.
     *
     * @param name 1 to 512 bytes in UTF-8
     * @param ttl the lock is released after this time without renewal
     * @param wait how long to wait for the lock; zero does not wait
     * @return the grant, valid for nearly {@code ttl}; empty if the lock was not free in time
     */
    default Optional<LockGrant> acquire(String name, Duration ttl, Duration wait) {
        return acquire(LockRequest.exclusive(name, ttl).waiting(wait));
    }

    /** Like {@link #acquire(String, Duration, Duration)}, in the manner of {@link #acquireAsync(LockRequest)}. */
    default CompletableFuture<Optional<LockGrant>> acquireAsync(String name, Duration ttl, Duration wait) {
        return acquireAsync(LockRequest.exclusive(name, ttl).waiting(wait));
    }

    /**
     * Renews a lock.
     *
     * @param ttl the new time to live, from now on
     * @return the renewed grant; empty if the lock is no longer held, or never was
     */
    Optional<LockGrant> renew(LockId id, Duration ttl);

    /** Like {@link #renew}. */
    CompletableFuture<Optional<LockGrant>> renewAsync(LockId id, Duration ttl);

    /**
     * Releases a lock. It may be held by another session; the id must be that of the present grant.
     *
     * @return false if this grant has ended; then nothing changes
     */
    boolean release(LockId id);

    /** Like {@link #release}. */
    CompletableFuture<Boolean> releaseAsync(LockId id);

    /**
     * Releases a lock without waiting. A session retries that through an outage, until it succeeds or the session expires or is closed. The
     * default implementation makes one attempt.
     */
    default void releaseInBackground(LockId id) {
        CompletableFuture<Boolean> unused = releaseAsync(id);
    }

    /** Reads the holders and waiters of a lock, linearizably. */
    LockInfo show(String name);

    /** Like {@link #show}. */
    CompletableFuture<LockInfo> showAsync(String name);

    /**
     * Lists the held locks by name. The list is read in pages, each linearizably: it may miss a lock that is released or acquired
     * meanwhile. The request timeout applies to each page.
     *
     * @param prefix the beginning of the names; empty for all locks
     */
    List<LockInfo> list(String prefix);

    /**
     * Lists the first held locks, like {@link #list(String)}. It reads only the pages that it needs.
     *
     * @param most the largest number of locks
     */
    default List<LockInfo> list(String prefix, int most) {
        List<LockInfo> all = list(prefix);
        return all.subList(0, Math.min(most, all.size()));
    }

    /** Like {@link #list(String)}. */
    CompletableFuture<List<LockInfo>> listAsync(String prefix);

    /** Calls a listener with the holders of a lock, and again after each change, until the watch is closed. */
    LockWatch watch(String name, LockListener listener);
}
