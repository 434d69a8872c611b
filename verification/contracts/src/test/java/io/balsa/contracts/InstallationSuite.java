package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.AutoRegistration;
import io.balsa.discovery.Capability;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to locks and instances when operators and failures change an installation. Each test has its own servers. */
@Tag("slow")
abstract class InstallationSuite {
    static final Duration LONG = Duration.ofMinutes(10);
    static final Duration WAIT = ContractSuite.PATIENCE;
    static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "o1", "127.0.0.1", 80);

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** A new client, whose heartbeats are too rare to hide a wrong removal. */
    abstract ServiceDiscovery discovery();

    final <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    static List<ServiceInstance> listed(ServiceDiscovery client) {
        boolean isStrong = client.supports(Capability.STRONG_READS);
        return client.discover(INSTANCE.name(), isStrong ? ReadConsistency.LINEARIZABLE : ReadConsistency.SESSION)
                .instances();
    }

    static void awaitCached(ServiceDiscovery client, ServiceInstance... expected) {
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(client.discover(INSTANCE.name()).instances()).containsExactly(expected));
    }

    @Test
    void aProcessThatExitsLeavesItsSuccessorRegistered() {
        List<Consumer<ServiceDiscovery>> exits = List.of(
                ServiceDiscovery::close, client -> client.deregister(INSTANCE.name(), INSTANCE.id()), client -> {
                    CompletableFuture<Boolean> inFlight = client.deregisterAsync(INSTANCE.name(), INSTANCE.id());
                    client.close();
                    assertThat(inFlight).succeedsWithin(WAIT);
                });
        ServiceDiscovery successor = discovery();
        for (ServiceInstance next : List.of(INSTANCE, INSTANCE.withVersion("2"))) {
            for (Consumer<ServiceDiscovery> exit : exits) {
                ServiceDiscovery predecessor = discovery();
                predecessor.register(INSTANCE);
                successor.register(next);
                exit.accept(predecessor);
                assertThat(listed(successor)).as("exit %d", exits.indexOf(exit)).containsExactly(next);
                assertThat(successor.deregister(next.name(), next.id())).isTrue();
                assertThat(listed(successor)).isEmpty();
            }
        }
        successor.register(INSTANCE);
        try (AutoRegistration rejected =
                AutoRegistration.start(discovery(), INSTANCE.withVersion("x".repeat(200_000)))) {
            assertThat(rejected.registered()).failsWithin(WAIT);
        }
        assertThat(listed(successor)).containsExactly(INSTANCE);
    }
}
