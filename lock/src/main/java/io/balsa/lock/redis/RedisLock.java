package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.base.LoopThread;
import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.redis.LettuceNetty;
import io.balsa.backends.internal.redis.MasterServer;
import io.balsa.backends.internal.redis.OwnClient;
import io.balsa.backends.internal.redis.RedisAddresses;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeasingLock;
import io.balsa.lock.LockOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Locks of a Redis server, 6.0 or newer, through the client Lettuce.
 *
 * <p>Guaranteed, while the server keeps its confirmed writes (see below):
 * <ul>
 *   <li>A lock has at most one holder at a time, and a lease ends before the next holder gets the lock.
 *   <li>Only the holder can release or renew a lock.
 *   <li>A request with an unknown outcome is undone in the background.
 *   <li>{@link io.balsa.lock.LockLease#token} grows with every grant.
 *   <li>TTLs have a precision of one millisecond.
 *   <li>A waiter hears of a release at once, and gets the lock of a dead holder when its TTL is over.
 *   <li>After a planned failover, requests go to the master that the old one or the sentinels name.
 * </ul>
 *
 * <p>Not guaranteed:
 * <ul>
 *   <li>Locks may be lost in an unplanned failover, and in any failover by sentinels. Replicas follow asynchronously, so the
 *       new master may not know a lock. Then two processes hold it until the first lease ends. Send the token to the protected
 *       resource.
 *   <li>Locks may be lost in a restart, unless the server runs with {@code appendonly yes} and {@code appendfsync always}. With
 *       weaker settings, the latest locks, or all, are free too early.
 *   <li>After such a loss, tokens keep growing only if the servers' wall clocks are right: a token is never less than the time in
 *       microseconds.
 *   <li>The server counts TTLs by its wall clock too. If the clock is set forward, locks end early.
 *   <li>A server with a {@code maxmemory-policy} that evicts keys loses locks. Use {@code noeviction}.
 *   <li>Waiters of different processes are not served in order. Waiters of one process are, but a new request that finds the lock
 *       free may overtake them.
 * </ul>
 *
 * <p>Use one object for each process and server.
 *
 * <p>A held lock is the key {@code balsa:lock:NAME}, with the value {@code holder/random:token}. Tokens come from the counter
 * {@code balsa:token}, and releases are published on {@code balsa:released:NAME}; without access to that channel, waiters poll.
 * Behind a sharding proxy, a prefix such as {@code {locks}:} keeps all keys together. A TTL is at most 3,650 days.
 *
 * <p>Retries are idempotent. Transient errors, such as {@code LOADING}, are retried until the request timeout. A release that
 * the ACLs deny is not, so the lock lasts for its TTL.
 *
 * <p>After a {@code FAILOVER}, {@code isLocked} reads from the demoted master and lags with its replication, until the client's
 * next write finds the new master.
 */
public final class RedisLock {
    private static final int FEWEST_SERVERS = 3;

    private RedisLock() {}

    /**
     * Opens locks of one server, with their own connections, which are closed with them.
     *
     * @param uri such as {@code redis://localhost:6379}
     */
    public static DistributedLock connect(String uri) {
        return connect(uri, LockOptions.defaults());
    }

    /** Like {@link #connect(String)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock connect(String uri, LockOptions options) {
        return OptionalLibrary.LETTUCE.use(
                () -> connect(RedisAddresses.parse(uri), RedisLockOptions.defaults(), options));
    }

    /**
     * Opens locks of one server, or of the master that sentinels name, with their own connections, which are closed with them.
     */
    public static DistributedLock connect(RedisURI uri, RedisLockOptions redisOptions, LockOptions options) {
        OwnClient client = OwnClient.open(redisOptions.requestTimeout());
        return single(client.client(), uri, redisOptions, options, client::close);
    }

    /** Opens locks of one server over the application's client, which stays open. */
    public static DistributedLock on(RedisClient client, RedisURI uri) {
        return on(client, uri, LockOptions.defaults());
    }

    /** Like {@link #on(RedisClient, RedisURI)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock on(RedisClient client, RedisURI uri, LockOptions options) {
        return on(client, uri, RedisLockOptions.defaults(), options);
    }

    /** Opens locks of one server over the application's client, which stays open. */
    public static DistributedLock on(
            RedisClient client, RedisURI uri, RedisLockOptions redisOptions, LockOptions options) {
        return single(client, uri, redisOptions, options, () -> {});
    }

    private static DistributedLock single(
            RedisClient client,
            RedisURI uri,
            RedisLockOptions redisOptions,
            LockOptions options,
            Runnable closeClient) {
        return over(
                client,
                (loop, user) -> new SingleServer(client, uri, redisOptions, loop, user),
                redisOptions,
                options,
                closeClient);
    }

    private static DistributedLock over(
            RedisClient client,
            RedisBackend.ServersFactory servers,
            RedisLockOptions redisOptions,
            LockOptions options,
            Runnable closeClient) {
        LettuceNetty.check(client.getResources(), closeClient);
        Loop loop = new LoopThread("balsa-lock-redis");
        return LeasingLock.over(new RedisBackend(redisOptions, loop, servers, closeClient), options);
    }

    /**
     * Opens locks of a quorum of independent servers. A lock is held if a majority granted it within the TTL. The locks are
     * available while a majority of the servers is, without replicas and failovers.
     *
     * <p>Use them only for work that may be done twice without harm:
     * <ul>
     *   <li>There are no fencing tokens ({@link io.balsa.lock.Capability#FENCING}), so a paused holder can't be refused.
     *   <li>They depend on the wall clocks of the servers. A server whose clock is set forward ends the lock early, and another
     *       process may then get a majority.
     *   <li>A server that forgets its locks in a restart votes twice. Run each with {@code appendfsync always}, or keep it down
     *       after a crash for longer than any TTL.
     *   <li>Waiters do not hear of releases. Each process tries again every 5 to 100 ms.
     * </ul>
     *
     * @param uris at least three servers, best an odd number
     */
    public static DistributedLock quorum(List<RedisURI> uris) {
        return quorum(uris, LockOptions.defaults());
    }

    /** Like {@link #quorum(List)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock quorum(List<RedisURI> uris, LockOptions options) {
        return quorum(uris, RedisLockOptions.defaults(), options);
    }

    /** Like {@link #quorum(List)}. */
    public static DistributedLock quorum(List<RedisURI> uris, RedisLockOptions redisOptions, LockOptions options) {
        requireDistinct(uris);
        OwnClient client = OwnClient.open(redisOptions.requestTimeout());
        return quorum(client.client(), uris, redisOptions, options, client::close);
    }

    /** Like {@link #quorum(List)}, over the application's client, which stays open. */
    public static DistributedLock quorum(
            RedisClient client, List<RedisURI> uris, RedisLockOptions redisOptions, LockOptions options) {
        requireDistinct(uris);
        return quorum(client, uris, redisOptions, options, () -> {});
    }

    private static DistributedLock quorum(
            RedisClient client,
            List<RedisURI> uris,
            RedisLockOptions redisOptions,
            LockOptions options,
            Runnable closeClient) {
        return over(
                client,
                (loop, user) -> new ServerQuorum(
                        uris.stream()
                                .map(uri -> new LockServer(MasterServer.fixed(client, uri), redisOptions, loop))
                                .toList(),
                        redisOptions,
                        loop,
                        user),
                redisOptions,
                options,
                closeClient);
    }

    private static void requireDistinct(List<RedisURI> uris) {
        if (uris.size() < FEWEST_SERVERS) {
            throw new IllegalArgumentException("a quorum needs at least " + FEWEST_SERVERS + " servers, not "
                    + uris.size() + "; for one server use connect or on");
        }
        Set<String> names = new HashSet<>();
        for (RedisURI uri : uris) {
            if (!names.add(MasterServer.nameOf(uri))) {
                throw new IllegalArgumentException(
                        "a quorum needs independent servers, and " + MasterServer.nameOf(uri) + " is named twice");
            }
        }
    }
}
