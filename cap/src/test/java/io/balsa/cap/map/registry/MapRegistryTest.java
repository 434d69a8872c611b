package io.balsa.cap.map.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.cap.map.EventualMaps;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.core.NodeId;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MapRegistryTest {
    private static final NodeId NODE = NodeId.of("n1");

    @Test
    @Timeout(TestTimeouts.TEST_SECONDS)
    void theLimitsHoldForInstances() {
        try (EventualMaps maps = new MemoryNetwork().startMaps(NODE, List.of(NODE))) {
            MapRegistry registry = new MapRegistry(
                    maps,
                    RegistryOptions.DEFAULT,
                    MapOptions.DEFAULT,
                    new GossipLimits(Duration.ofSeconds(5), 50_000, 200));
            RegistryBackend backend = registry.backend();
            assertThatThrownBy(() -> backend.register(ServiceInstance.of("s", "1".repeat(300), "10.0.0.1", 80))
                            .join())
                    .hasMessageContaining("at most 200 are allowed; shorten its metadata");
            assertThatThrownBy(() -> backend.register(ServiceInstance.of("s", "1".repeat(1_025), "10.0.0.1", 80))
                            .join())
                    .hasMessageContaining("1024 characters at most");
            for (int i = 0; i < 100; i++) {
                backend.register(ServiceInstance.of("s", "" + i, "10.0.0.1", 80))
                        .exceptionally(full -> null)
                        .join();
            }
            assertThatThrownBy(() -> backend.register(ServiceInstance.of("s", "more", "10.0.0.1", 80))
                            .join())
                    .hasMessageContaining("'more' of service 's' was not registered: the registry is full");
            assertThat(registry.list(ServiceSelection.service("s")))
                    .hasSizeLessThan(100)
                    .hasSizeGreaterThan(10);
        }
    }

    @Test
    @Tag("slow")
    void aSnapshotIntervalAboveTheTtlHidesNoInstance() {
        MemoryNetwork network = new MemoryNetwork();
        List<NodeId> nodes = List.of(NODE, NodeId.of("n2"));
        RegistryOptions options =
                new RegistryOptions(Duration.ofSeconds(1), RegistryOptions.DEFAULT.memory(), Copies.ONE);
        MapOptions rarely = MapOptions.DEFAULT.withSynchronization(Synchronization.SNAPSHOT, 600_000);
        try (EventualMaps first = network.startMaps(NODE, nodes);
                EventualMaps second = network.startMaps(nodes.get(1), nodes)) {
            RegistryBackend owner =
                    new MapRegistry(first, options, rarely, GossipLimits.DEFAULT).backend(1, Duration.ofMinutes(10));
            MapRegistry reader = new MapRegistry(second, options, rarely, GossipLimits.DEFAULT);
            // The first ones may arrive with the comparison that follows a new connection.
            for (String service : List.of("a", "b", "c")) {
                owner.register(ServiceInstance.of(service, "1", "127.0.0.1", 80))
                        .join();
                await().until(() ->
                        reader.list(ServiceSelection.service(service)).size() == 1);
            }
        }
    }
}
