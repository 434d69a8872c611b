package io.balsa.discovery.redis;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.contracts.Servers;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A Redis server. All clients share the threads of one Lettuce client, with its default options. */
final class RedisRegistryServer implements Servers {
    private static final RedisDiscoveryOptions OPTIONS =
            RedisDiscoveryOptions.defaults().withTtl(Duration.ofSeconds(6)).withRequestTimeout(Duration.ofSeconds(10));

    private final RedisProcess server;
    private final RedisClient client = RedisClient.create();

    RedisRegistryServer(Path directory) {
        server = new RedisProcess(directory);
        start();
    }

    ServiceDiscovery open(String address, DiscoveryOptions options) {
        return RedisDiscovery.on(client, RedisURI.create("redis://" + address), OPTIONS, options);
    }

    @Override
    public List<Integer> ports() {
        return List.of(server.port());
    }

    @Override
    public void kill() {
        server.kill();
    }

    @Override
    public void start() {
        server.start();
        // As it is usual for a registry. A killed server has all that it had confirmed, as long as the machine runs.
        try (var connection = client.connect(server.uri())) {
            connection.sync().configSet("appendfsync", "everysec");
        }
    }

    @Override
    public void close() {
        client.shutdown();
        server.close();
    }
}
