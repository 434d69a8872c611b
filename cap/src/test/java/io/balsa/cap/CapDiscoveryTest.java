package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.registry.MapRegistry;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.UnsupportedCapabilityException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Tag("full")
class CapDiscoveryTest {
    private static final NodeId NODE = NodeId.of("n1");

    @Test
    @Timeout(TestTimeouts.TEST_SECONDS)
    void eachServiceIsInTheRegistryThatItsRuleSays() {
        StrategyRules rules = CapOptions.read(Map.of("cap.services.cache-", "ap", "cap.services.cache-pay", "cp"))
                .rules();
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = cluster.node("n1").openSession();
                EventualMaps maps = new MemoryNetwork().startMaps(NODE, List.of(NODE))) {
            MapRegistry registry =
                    new MapRegistry(maps, RegistryOptions.DEFAULT, MapOptions.DEFAULT, GossipLimits.DEFAULT);
            try (CapDiscovery discovery = new CapDiscovery(
                    rules,
                    NativeDiscovery.on(session),
                    RegistryDiscovery.over(registry.backend(), DiscoveryOptions.defaults()))) {
                for (String service : List.of("orders", "cache-images", "cache-pay")) {
                    discovery.register(ServiceInstance.of(service, "1", "127.0.0.1", 80));
                    assertThat(discovery.discover(service).instances()).hasSize(1);
                }

                assertThat(session.services().discover("orders").services()).hasSize(1);
                assertThat(session.services().discover("cache-images").services())
                        .isEmpty();
                assertThat(session.services().discover("cache-pay").services()).hasSize(1);
                assertThat(discovery
                                .discover("orders", ReadConsistency.LINEARIZABLE)
                                .instances())
                        .hasSize(1);
                session.services().register(ServiceInstance.of("cache-misplaced", "1", "127.0.0.1", 80));
                assertThat(discovery.serviceNames())
                        .containsExactly("cache-images", "cache-pay", "orders")
                        .isEqualTo(discovery.serviceNamesAsync().join());
                assertThatThrownBy(() -> discovery.watch(ServiceSelection.all(), update -> {}))
                        .isInstanceOf(UnsupportedCapabilityException.class);
            }
        }
    }
}
