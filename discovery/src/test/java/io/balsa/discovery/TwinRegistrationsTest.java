package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes keep the same instance registered in a Balsa cluster. */
class TwinRegistrationsTest {
    private static final ServiceInstance FIRST = ServiceInstance.of("web", "a", "first", 80);
    private static final ServiceInstance SECOND = ServiceInstance.of("web", "a", "second", 80);

    private final TestCluster cluster = TestCluster.inMemory(1);
    private final CoordinationNode node = cluster.node(cluster.awaitLeader());
    private final Session firstSession = node.openSession();
    private final Session secondSession = node.openSession();
    private final ServiceDiscovery first = NativeDiscovery.on(firstSession);
    private final ServiceDiscovery second = NativeDiscovery.on(secondSession);

    @AfterEach
    void close() {
        first.close();
        second.close();
        firstSession.close();
        secondSession.close();
        cluster.close();
    }

    private List<ServiceInstance> listed() {
        return secondSession.services().discover("web", ReadConsistency.LINEARIZABLE).services().stream()
                .map(RegisteredService::instance)
                .toList();
    }

    @Test
    @Tag("slow")
    void aReportOfHealthWaitsUntilTheTwinIsGone() {
        try (AutoRegistration registration = AutoRegistration.start(first, FIRST)) {
            registration.registered().join();
            second.register(SECOND);
            long seen = firstSession.lastSeenIndex();
            registration.report(ServiceStatus.UNHEALTHY);
            await().until(() -> firstSession.lastSeenIndex() > seen);
            assertThat(listed()).containsExactly(SECOND);

            second.deregister("web", "a");
            await().until(() -> listed().equals(List.of(FIRST.withStatus(ServiceStatus.UNHEALTHY))));
        }
        assertThat(listed()).isEmpty();
    }

    @Test
    void aDisplacedProcessLeavesItsTwinAloneWhenItUpdatesAndDeregisters() {
        first.register(FIRST);
        second.register(SECOND);
        first.updateAsync(FIRST.withWeight(0)).join();
        assertThat(first.deregister("web", "a")).isFalse();
        assertThat(listed()).containsExactly(SECOND);
    }

    @Test
    void anUpdateRegistersAnInstanceThatThisProcessDoesNotHave() {
        first.updateAsync(FIRST).join();
        first.updateAsync(FIRST.withWeight(2)).join();
        assertThat(listed()).containsExactly(FIRST.withWeight(2));
        assertThat(first.deregister("web", "a")).isTrue();
    }
}
