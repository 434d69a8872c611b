package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kiwiproject.consul.Consul;

/** Agents whose {@code discard_check_output} keeps the reason of a critical check from the servers. */
@Tag("slow")
@Tag("full")
class ConsulWithoutOutputTest {
    private static final String SERVICE = "orders";

    @Test
    void aSilentInstanceIsNotListed(@TempDir Path directory) {
        try (ConsulServer server = new ConsulServer(directory, "discard_check_output = true")) {
            Consul client = server.client();
            // Without the heartbeats that ServiceDiscovery sends.
            ConsulRegistry registry = new ConsulRegistry(
                    client, ConsulDiscoveryOptions.defaults().withTtl(Duration.ofSeconds(10)), client::destroy);
            try {
                ServiceInstance healthy = ServiceInstance.of(SERVICE, "1", "10.0.0.1", 80);
                ServiceInstance unhealthy =
                        ServiceInstance.of(SERVICE, "2", "10.0.0.2", 80).withStatus(ServiceStatus.UNHEALTHY);
                registry.register(healthy).join();
                registry.register(unhealthy).join();
                assertThat(list(registry)).containsExactlyInAnyOrder(healthy, unhealthy);
                await().atMost(TestTimeouts.DEFAULT).until(() -> client.healthClient()
                        .getHealthyServiceInstances(SERVICE)
                        .getResponse()
                        .isEmpty());
                assertThat(list(registry)).containsExactly(unhealthy);
            } finally {
                registry.close();
            }
        }
    }

    private static List<ServiceInstance> list(ConsulRegistry registry) {
        return registry.list(ServiceSelection.service(SERVICE), ReadConsistency.LINEARIZABLE)
                .join()
                .instances();
    }
}
