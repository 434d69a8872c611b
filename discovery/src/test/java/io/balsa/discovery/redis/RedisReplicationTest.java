package io.balsa.discovery.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A registry at several Redis servers. */
@Tag("slow")
@Tag("full")
class RedisReplicationTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final RedisDiscoveryOptions OPTIONS =
            RedisDiscoveryOptions.defaults().withTtl(Duration.ofSeconds(6)).withRequestTimeout(Duration.ofSeconds(20));
    private static final int SLOTS = 16_384;

    @TempDir
    private Path directory;

    private final RedisClient client = RedisClient.create();

    @AfterEach
    void stop() {
        client.shutdown();
    }

    private <T> T ask(RedisProcess server, Function<RedisCommands<String, String>, T> request) {
        try (StatefulRedisConnection<String, String> connection = client.connect(server.uri())) {
            return request.apply(connection.sync());
        }
    }

    private boolean has(RedisProcess server, ServiceInstance instance) {
        String key = new RegistryKeys(OPTIONS.keyPrefix()).instances();
        String member = RegistryKeys.member(instance.name(), instance.id()) + '\0';
        return ask(server, redis -> redis.zlexcount(key, RegistryKeys.range(member))) > 0;
    }

    private static void awaitList(ServiceDiscovery client, ServiceInstance... expected) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(client.discover("orders").instances()).containsExactly(expected));
    }

    @Test
    void restoresInstancesThatAFailoverLost() {
        try (RedisProcess first = new RedisProcess(directory.resolve("first")).start();
                RedisProcess second = new RedisProcess(directory.resolve("second")).start();
                ServiceDiscovery one = RedisDiscovery.connect(first.uri(), OPTIONS, DiscoveryOptions.defaults());
                ServiceDiscovery two = RedisDiscovery.connect(first.uri(), OPTIONS, DiscoveryOptions.defaults())) {
            ServiceInstance changed = ServiceInstance.of("orders", "changed", "10.0.0.1", 80);
            ServiceInstance removed = ServiceInstance.of("orders", "removed", "10.0.0.1", 80);
            ServiceInstance added = ServiceInstance.of("orders", "added", "10.0.0.1", 80);
            one.register(changed);
            one.register(removed);
            ask(second, redis -> redis.replicaof("127.0.0.1", first.port()));
            await().atMost(PATIENCE)
                    .until(() -> ask(second, redis -> redis.info("replication")).contains("master_link_status:up"));
            ask(second, RedisCommands::replicaofNoOne);
            // The other server does not hear of these.
            one.register(changed.withVersion("2"));
            one.deregister("orders", "removed");
            one.register(added);
            awaitList(two, added, changed.withVersion("2"));
            ask(first, redis -> redis.replicaof("127.0.0.1", second.port()));
            await().atMost(PATIENCE).until(() -> has(second, added));
            await().atMost(PATIENCE).until(() -> !has(second, removed));
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(
                            one.discover("orders", ReadConsistency.SESSION).instances())
                    .containsExactly(added, changed.withVersion("2")));
            first.kill();
            one.register(removed);
            awaitList(two, added, changed.withVersion("2"), removed);
        }
    }

    @Test
    void worksInACluster() {
        // Its own choice of the second port is 10,000 above the first one, where another process may be.
        String busPort = Integer.toString(LocalPorts.free());
        try (RedisProcess server = new RedisProcess(
                        directory.resolve("cluster"), "--cluster-enabled", "yes", "--cluster-port", busPort)
                .start()) {
            ask(server, redis -> redis.clusterAddSlots(IntStream.range(0, SLOTS).toArray()));
            await().atMost(PATIENCE)
                    .until(() -> ask(server, RedisCommands::clusterInfo).contains("cluster_state:ok"));
            RedisClusterClient clusterClient = RedisClusterClient.create(server.uri());
            try (ServiceDiscovery discovery = RedisDiscovery.on(clusterClient, OPTIONS, DiscoveryOptions.defaults())) {
                Set<ServiceInstance> seen = ConcurrentHashMap.newKeySet();
                CompletableFuture<Void> listed = new CompletableFuture<>();
                discovery.watch(ServiceSelection.all(), update -> {
                    if (update instanceof Changed changed) {
                        seen.add(changed.instance());
                    }
                    listed.complete(null);
                });
                // What is registered earlier is in the first list, and no change.
                listed.orTimeout(1, TimeUnit.MINUTES).join();
                ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
                discovery.register(instance);
                awaitList(discovery, instance);
                await().atMost(PATIENCE).until(() -> seen.contains(instance));
                assertThat(discovery.deregister("orders", "o1")).isTrue();
                awaitList(discovery);
            } finally {
                clusterClient.shutdown();
            }
        }
    }
}
