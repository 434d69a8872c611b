package io.balsa.lock;

import io.balsa.statemachine.session.Session;

/**
 * Locks of a Balsa cluster. They belong to a {@link Session}, and are lost when it ends. The servers decide who gets a lock: {@code LockTable}
 * in the package {@code io.balsa.statemachine}.
 *
 * <p>Guaranteed, whichever servers, clients and connections fail:
 * <ul>
 *   <li>A lock has at most one holder at a time in the cluster, and a lease ends before the next holder gets the lock.
 *   <li>Waiters are served in the order of arrival. Waiters that died or gave up are skipped.
 *   <li>{@link LockLease#token} grows with every grant.
 *   <li>A failover never shortens a TTL. It may extend one by the time without a leader, and by two election timeouts more (at least
 *       a second) if the new leader was itself down, paused or lagging.
 *   <li>The locks are available while a majority of the servers is.
 * </ul>
 *
 * <p>Not guaranteed: a paused holder may not notice in time that it lost the lock. Send the token to the protected resource.
 *
 * <p>Use one object for each session. Closing the session stops the work of {@code withLock}, and then releases its
 * locks. Closing this object leaves the session open.
 */
public final class NativeLock {
    private NativeLock() {}

    /** Opens locks over a session. Leases end with their TTL unless the application renews them. */
    public static DistributedLock on(Session session) {
        return on(session, LockOptions.defaults());
    }

    /** Opens locks over a session. */
    public static DistributedLock on(Session session, LockOptions options) {
        return LeasingLock.over(new NativeBackend(session), options);
    }
}
