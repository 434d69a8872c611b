package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kiwiproject.consul.Consul;

/** The registry over an agent that does not answer. */
@Tag("slow")
@Tag("full")
class ConsulRegistryTest {
    /** The client belongs to the application, and goes on. */
    @Test
    void aRequestEndsInTimeAlsoAfterTheRegistryIsClosed() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Consul client = Consul.builder()
                    .withUrl("http://127.0.0.1:" + silent.getLocalPort())
                    .withPing(false)
                    .withReadTimeoutMillis(Duration.ofHours(1).toMillis())
                    .build();
            ConsulRegistry registry = new ConsulRegistry(
                    client, ConsulDiscoveryOptions.defaults().withRequestTimeout(Duration.ofSeconds(1)), () -> {});
            CompletableFuture<InstanceList> list =
                    registry.list(ServiceSelection.service("orders"), ReadConsistency.LINEARIZABLE);
            registry.close();
            assertThat(list).failsWithin(TestTimeouts.DEFAULT).withThrowableOfType(ExecutionException.class);
            client.destroy();
        }
    }
}
