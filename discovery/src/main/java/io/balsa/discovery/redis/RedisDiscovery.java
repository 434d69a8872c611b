package io.balsa.discovery.redis;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.redis.ClusterServers;
import io.balsa.backends.internal.redis.LettuceNetty;
import io.balsa.backends.internal.redis.OwnClient;
import io.balsa.backends.internal.redis.RedisAddresses;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;

/**
 * A service registry in Redis, 6.0 or newer, through the client Lettuce.
 *
 * <p>Guaranteed, while the server keeps its confirmed writes:
 * <ul>
 *   <li>A confirmed registration is in each later list of the registry.
 *   <li>An instance is removed when no heartbeat came for the TTL. Watches notice it at most half a second later.
 *   <li>A watch gets a message about each change. It notices a lost message within 5 seconds, or within a minute if it has many
 *       services.
 *   <li>After a failover, a restart or a loss of data, the instances are registered again by their processes.
 *   <li>After an outage of the registry or a loss of its data, a watch keeps the instances that the registry no longer has for
 *       one ttl, up to 5 seconds longer. So an outage that was longer than the ttl leaves no service without instances, even if
 *       the registry comes back empty.
 *   <li>If two processes register the same service and id, the last registration is listed. When it expires, the other process
 *       registers its own again. A process that exits removes only its own registration.
 * </ul>
 *
 * <p>Not guaranteed:
 * <ul>
 *   <li>Linearizable reads. Replicas follow asynchronously, so a failover may take back the last changes until the next
 *       heartbeat. A deregistered instance may then be listed again for one ttl.
 *   <li>All changes. After a lost message, a watch may report several changes as one.
 *   <li>Exact TTLs. The server counts them by its wall clock. If that is set forward, instances are removed early, and return
 *       with their next heartbeat.
 * </ul>
 *
 * <p>All keys of a registry are at one server, also in a Redis Cluster. Set its {@code maxmemory-policy} to {@code noeviction}.
 * While its memory is full, it refuses heartbeats, so nothing expires, and lists may be refused; watches keep their last state.
 *
 * <p>Use one object for each process and registry.
 *
 * <p>It follows Sentinel's failovers as the Redis locks do.
 */
public final class RedisDiscovery {
    private RedisDiscovery() {}

    /**
     * Opens the registry of one server, with its own connections, which are closed with it.
     *
     * @param uri such as {@code redis://localhost:6379}
     */
    public static ServiceDiscovery connect(String uri) {
        return OptionalLibrary.LETTUCE.use(() ->
                connect(RedisAddresses.parse(uri), RedisDiscoveryOptions.defaults(), DiscoveryOptions.defaults()));
    }

    /**
     * Opens the registry of one server, or of the master that sentinels name, with its own connections, which are closed with it.
     */
    public static ServiceDiscovery connect(RedisURI uri, RedisDiscoveryOptions redisOptions, DiscoveryOptions options) {
        OwnClient client = OwnClient.open(redisOptions.requestTimeout());
        return over(
                client.client().getResources(),
                RedisServers.of(client.client(), uri, true, redisOptions.requestTimeout()),
                redisOptions,
                options,
                client::close);
    }

    /** Opens the registry of one server over the application's client, which stays open. */
    public static ServiceDiscovery on(RedisClient client, RedisURI uri) {
        return on(client, uri, RedisDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /** Opens the registry of one server over the application's client, which stays open. */
    public static ServiceDiscovery on(
            RedisClient client, RedisURI uri, RedisDiscoveryOptions redisOptions, DiscoveryOptions options) {
        return over(
                client.getResources(),
                RedisServers.of(client, uri, true, redisOptions.requestTimeout()),
                redisOptions,
                options,
                () -> {});
    }

    /** Opens the registry of a Redis Cluster over the application's client, which stays open. */
    public static ServiceDiscovery on(RedisClusterClient client) {
        return on(client, RedisDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /**
     * Opens the registry of a Redis Cluster over the application's client, which stays open. Let the client refresh its topology,
     * periodically or after redirections, or it does not find the new master after a failover.
     */
    public static ServiceDiscovery on(
            RedisClusterClient client, RedisDiscoveryOptions redisOptions, DiscoveryOptions options) {
        return over(client.getResources(), new ClusterServers(client), redisOptions, options, () -> {});
    }

    private static ServiceDiscovery over(
            ClientResources resources,
            RedisServers servers,
            RedisDiscoveryOptions redisOptions,
            DiscoveryOptions options,
            Runnable closeClient) {
        LettuceNetty.check(resources, closeClient);
        return RegistryDiscovery.over(new RedisRegistry(servers, redisOptions, closeClient), options);
    }
}
