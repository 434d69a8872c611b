package io.balsa.lock.consul;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.consul.ConsulClients;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeasingLock;
import io.balsa.lock.LockOptions;
import java.time.Duration;
import java.util.Optional;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import org.kiwiproject.consul.Consul;

/**
 * Locks of a Consul cluster. The application must declare {@code org.kiwiproject:consul-client}, which is an optional dependency
 * of Balsa.
 *
 * <p>Each holding has its own session at Consul, with the TTL of the lease, and a key that exists while the lock is held.
 * {@link io.balsa.lock.LockLease#id} is the session.
 *
 * <p>Guaranteed, while a majority of Consul's servers keeps its data:
 * <ul>
 *   <li>A lock has at most one holder at a time at Consul.
 *   <li>A lease ends before Consul can grant the lock again because of its TTL.
 *   <li>If the holder's agent stops or its session is destroyed, the lease expires before the lock delay does. For that, a lease is
 *       valid for at most one lock delay after Consul last confirmed it, which the client requests in the background.
 *   <li>{@link io.balsa.lock.LockLease#token} grows with every grant. It is the index in Consul's log of the write that acquired
 *       the lock. Consul's {@code LockIndex} is not used, because it starts again when the key is deleted.
 * </ul>
 *
 * <p>Consul ends a session between one and two TTLs after its last renewal. Then it does not grant the lock during the lock delay
 * ({@link ConsulLockOptions#lockDelay}), unless the leader changes, which ends the delay. If the holder's process is alive, it
 * ends the session itself when the lease ends, so the lock is free after one TTL and the delay. A released lock is free at once.
 *
 * <p>Not guaranteed:
 * <ul>
 *   <li>Waiters of different processes are not served in order. Waiters of one process are.
 *   <li>A lock can have two holders if an operator deletes its key. So it can after the loss of a session, if the lock delay is
 *       below 3 s or Consul's leader changes during it. Send the token to the protected resource.
 * </ul>
 *
 * <p>Limits: a TTL is 10 s to 24 h, and longer than the agent's {@code session_ttl_min}. Others are refused by
 * {@link IllegalArgumentException}. The TTL of a session can't change. A renewal for a longer TTL is refused in the same way, and
 * a renewal for a shorter one uses the session's TTL.
 *
 * <p>With access control lists, the client's token needs {@code key:write} under the prefix and {@code session:write} for the
 * agent's node. A request without permission fails at once.
 *
 * <p>Waiters need no thread each. In each process, the first waiter of a lock has a blocking query at Consul. Beyond
 * {@value ConsulWatch#OWN_QUERIES} locks, the others share one query. Waits continue through a restart of the servers.
 *
 * <p>Consul invalidates a session when its agent leaves the cluster. With your own client it also does so when the agent fails,
 * because that client can't omit the node's health check. The session of a failed or cancelled acquisition is destroyed in the
 * background; if the ACLs deny that, it lasts until it expires.
 */
public final class ConsulLock {
    private ConsulLock() {}

    /**
     * Opens locks over the application's client, which stays open. Leases end with their TTL unless the application renews them.
     */
    public static DistributedLock on(Consul client) {
        return on(client, LockOptions.defaults());
    }

    /** Like {@link #on(Consul)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock on(Consul client, LockOptions leases) {
        return on(client, ConsulLockOptions.defaults(), leases);
    }

    /**
     * Opens locks over the application's client, which stays open.
     *
     * <p>Consul's client can only open sessions with a health check of the agent's node. If Consul considers the node dead, the
     * lock is lost before its TTL ends, and free after the lock delay. {@link #connect} opens sessions without this check.
     *
     * <p>The client's timeouts should not be longer than the request timeout. Its connection pool should allow as many
     * connections as requests may run at once, see {@link ConsulLockOptions#requests}; the default is five.
     *
     * @param options how the locks are stored at Consul
     * @param leases how leases behave
     */
    public static DistributedLock on(Consul client, ConsulLockOptions options, LockOptions leases) {
        return LeasingLock.over(
                new ConsulBackend(client, Optional.empty(), options, ConsulBackend.MIN_TTL, () -> {}), leases);
    }

    /** Like {@link #connect(String, ConsulLockOptions, LockOptions)}, with the defaults of both. */
    public static DistributedLock connect(String address) {
        return connect(address, LockOptions.defaults());
    }

    /** Like {@link #connect(String)}, usually with {@link LockOptions#renewing}. */
    public static DistributedLock connect(String address, LockOptions leases) {
        return connect(address, ConsulLockOptions.defaults(), leases);
    }

    /**
     * Opens locks with their own client, which is closed with them. The agent may start later. For a token, certificates or
     * several agents, create a client and use {@link #on}.
     *
     * @param address the address of an agent: {@code http://127.0.0.1:8500}, {@code https://…}, or only host and port
     * @param options how the locks are stored at Consul
     * @param leases how leases behave
     */
    public static DistributedLock connect(String address, ConsulLockOptions options, LockOptions leases) {
        return OptionalLibrary.CONSUL_CLIENT.use(() -> connect(address, options, leases, ConsulBackend.MIN_TTL));
    }

    /** @param shortestTtl the shortest TTL that the servers accept */
    static DistributedLock connect(
            String address, ConsulLockOptions options, LockOptions leases, Duration shortestTtl) {
        String url = ConsulClients.url(address);
        ConnectionPool pool = ConsulClients.connections(options.requests() * 2 + ConsulWatch.OWN_QUERIES);
        Consul client = ConsulClients.connect(url, options.requestTimeout(), pool);
        OkHttpClient http = new OkHttpClient.Builder()
                .connectionPool(pool)
                .connectTimeout(options.requestTimeout())
                .readTimeout(options.requestTimeout())
                .writeTimeout(options.requestTimeout())
                .build();
        return LeasingLock.over(
                new ConsulBackend(
                        client, Optional.of(new DirectRequests(http, url)), options, shortestTtl, client::destroy),
                leases);
    }
}
