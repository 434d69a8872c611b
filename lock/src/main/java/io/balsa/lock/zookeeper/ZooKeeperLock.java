package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.zookeeper.ZooKeeperClients;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeasingLock;
import io.balsa.lock.LockOptions;
import org.apache.curator.framework.CuratorFramework;

/**
 * Locks of a ZooKeeper ensemble, 3.5.3 or newer. Each lock is a queue of ephemeral sequential nodes below
 * {@link ZooKeeperLockOptions#root}. The owner of the first node holds the lock.
 *
 * <p>Guaranteed, whichever servers, clients and connections fail:
 * <ul>
 *   <li>A lock has at most one holder at a time in the ensemble.
 *   <li>Waiters are served in the order of arrival. Waiters that died or gave up are skipped.
 *   <li>{@link io.balsa.lock.LockLease#token} grows with every grant. It is the transaction that created the holder's node.
 *   <li>A lease ends before the next holder gets the lock, if clocks differ by less than one percent and the session timeout is
 *       at least two ticks of the servers, which is their default minimum.
 *   <li>The locks are available while a majority of the servers is.
 * </ul>
 *
 * <p>A connection that is restored within the session timeout costs no lock. When the session ends, all its locks are lost, and
 * waiters fail with {@link io.balsa.statemachine.session.SessionExpiredException}. The client then opens a new session for
 * further locks.
 *
 * <p>Not guaranteed:
 * <ul>
 *   <li>The servers have no TTL for locks. The holder's process deletes its node when the TTL ends. The lock of a process that
 *       died or is cut off ends with its session, after about the session timeout, which may be later than the TTL.
 *   <li>A paused holder may not notice in time that it lost the lock. Send the token to the protected resource.
 *   <li>Tokens start again if the ensemble loses its data.
 * </ul>
 *
 * <p>While it holds or awaits locks, the client confirms its session eight times per session timeout with an empty transaction.
 * A read would not do, because a server that is cut off from its leader keeps serving reads. A lease outlives a confirmation by
 * about three quarters of the session timeout.
 *
 * <p>Pauses at the very start of a session are less well covered. Until the second confirmation, the calculation relies on the
 * ZooKeeper client's heartbeat, every third of the timeout.
 *
 * <p>Confirmations queue behind the session's other requests. A burst that occupies the servers for about a third of the
 * session timeout can cost its leases.
 *
 * <p>{@code isLocked} and {@code describe} see every change that was acknowledged before the call. Each first commits an empty
 * transaction, because a read after ZooKeeper's {@code sync} can be stale.
 *
 * <p>If another client deletes the holder's znode, the lease is lost at the first renewal after the holder's server has applied
 * the deletion.
 *
 * <p>While ACLs deny a deletion, the znode stays and blocks its queue; the client keeps retrying. A waiter that may no longer
 * read the queue or its predecessor fails or times out.
 *
 * <p>Sequence numbers overflow after about two billion consecutive acquisitions of one lock. Requests are rejected a million
 * before that, until the lock has been free for about a minute and the servers have deleted its container node.
 */
public final class ZooKeeperLock {
    private ZooKeeperLock() {}

    /** Opens locks over a started client. Leases end with their TTL unless the application renews them. */
    public static DistributedLock on(CuratorFramework client) {
        return on(client, LockOptions.defaults());
    }

    /** Like {@link #on(CuratorFramework)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock on(CuratorFramework client, LockOptions options) {
        return on(client, ZooKeeperLockOptions.defaults(), options);
    }

    /**
     * Opens locks over a started client, which stays open. The client's retry policy is not used.
     *
     * @throws IllegalArgumentException if the client was not started, or was closed
     */
    public static DistributedLock on(CuratorFramework client, ZooKeeperLockOptions zooKeeper, LockOptions options) {
        ZooKeeperClients.requireStarted(client);
        return LeasingLock.over(new ZooKeeperBackend(client, false, zooKeeper), options);
    }

    /** Opens locks with their own client. Leases end with their TTL unless the application renews them. */
    public static DistributedLock connect(String servers) {
        return connect(servers, LockOptions.defaults());
    }

    /** Like {@link #connect(String)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock connect(String servers, LockOptions options) {
        return connect(servers, ZooKeeperLockOptions.defaults(), options);
    }

    /**
     * Opens locks with their own client, which is closed with them. Does not wait for a connection; requests do.
     *
     * @param servers the addresses, such as {@code host1:2181,host2:2181,host3:2181}
     */
    public static DistributedLock connect(String servers, ZooKeeperLockOptions zooKeeper, LockOptions options) {
        return OptionalLibrary.CURATOR.use(() -> {
            CuratorFramework client =
                    ZooKeeperClients.connect(servers, zooKeeper.requestTimeout(), zooKeeper.sessionTimeout());
            return LeasingLock.over(new ZooKeeperBackend(client, true, zooKeeper), options);
        });
    }
}
