package io.balsa.discovery.health;

import static io.balsa.statemachine.transaction.Transactions.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each entry point rejects an instance whose check nobody would run, or that nobody could call. */
class UncheckedInstancesTest {
    private static final Duration TTL = Duration.ofHours(1);

    private final TestCluster cluster = TestCluster.inMemory(1);
    private final CoordinationNode node = cluster.node(cluster.awaitLeader());
    private final Session session = node.openSession();
    private final StateClient client = node.withoutSession(SessionOptions.defaults());
    private final ServiceDiscovery discovery = NativeDiscovery.on(session);

    private final List<Consumer<ServiceInstance>> entryPoints = List.of(
            discovery::register,
            instance -> session.services().register(instance),
            instance -> session.transaction().then(register(instance)).commit(),
            instance -> Futures.await(client.registerServiceAsync(instance, TTL), TTL, "register"));

    @AfterEach
    void close() {
        discovery.close();
        client.close();
        session.close();
        cluster.close();
    }

    private static ServiceInstance asking(String check) {
        return ServiceInstance.of("web", "a", "127.0.0.1", 0).withMetadata(Map.of("check", check));
    }

    private void assertRejected(ServiceInstance instance, String reason) {
        for (Consumer<ServiceInstance> entryPoint : entryPoints) {
            assertThatThrownBy(() -> entryPoint.accept(instance))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining(reason);
        }
        assertThat(session.services().discover("web").services()).isEmpty();
    }

    @Test
    void aMalformedCheckOrAnEmptyAddressIsRejected() {
        assertRejected(asking("https"), "a check begins with tcp or http");
        assertRejected(asking("tcp timeout=1m"), "timeout must be");
        assertRejected(ServiceInstance.of("web", "a", "", 80), "the address is empty");
    }

    @Test
    void anEmbeddedVoterNeedsACheckerOrSwitchesChecksOff() {
        assertRejected(asking("tcp"), "HealthChecker.start");
        HealthChecker off = HealthChecker.startWithoutChecks(node::openSession, () -> false);
        try (off) {
            entryPoints.forEach(entryPoint -> entryPoint.accept(asking("tcp")));
        }
        assertThat(session.services().discover("web").services()).hasSize(1);
    }

    @Test
    void theHeartbeatOfARegisteredInstanceIsAccepted() {
        try (StateClient remote = StateClient.connect(cluster.clientAddresses())) {
            remote.registerServiceAsync(asking("tcp"), TTL).join();
        }
        client.registerServiceAsync(asking("tcp"), TTL).join();
        assertThat(client.services("web", ReadConsistency.LINEARIZABLE).services())
                .hasSize(1);
    }
}
