package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a node in the registry of an application. */
@Tag("slow")
class NodeMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void showsTheLeaderTheSyncsAndTheRequests(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(1, directory)) {
            CoordinationNode node = cluster.start("n1");
            new NodeMetrics(node).bindTo(registry);
            node.awaitReady(TestTimeouts.DEFAULT);
            try (Session session = node.openSession()) {
                session.keyValues().put("k", new byte[] {1});
                assertThat(registry.get("balsa.raft.leader.known").gauge().value())
                        .isEqualTo(1);
                assertThat(registry.get("balsa.raft.leader.unchanged")
                                .timeGauge()
                                .value())
                        .isNotNegative();
                // The session and the key were written, and a sync can hold both.
                assertThat(registry.get("balsa.raft.log.sync").timer().count()).isPositive();
                assertThat(registry.get("balsa.requests")
                                .tag("kind", "command")
                                .functionCounter()
                                .count())
                        .isGreaterThanOrEqualTo(2);
            }
        }
    }

    @Test
    void theLeaderShowsHowFarAFollowerIsBehind(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            cluster.start("n1");
            cluster.start("n2");
            cluster.start("n3");
            String stopped = cluster.awaitFollower();
            cluster.stop(stopped);
            try (Session session = cluster.node(cluster.awaitLeader()).openSession()) {
                for (int i = 0; i < 10; i++) {
                    session.keyValues().put("k", new byte[] {1});
                }
                Awaitility.await().untilAsserted(() -> {
                    // Only the present leader shows it, and there may have been another election.
                    SimpleMeterRegistry ofLeader = new SimpleMeterRegistry();
                    new NodeMetrics(cluster.node(cluster.awaitLeader())).bindTo(ofLeader);
                    // An application's registry only reads its gauges.
                    ofLeader.get("balsa.raft.members").gauge().value();
                    Gauge lag = ofLeader.get("balsa.raft.follower.lag")
                            .tag("member", stopped)
                            .gauge();
                    assertThat(lag.value()).isGreaterThanOrEqualTo(10);
                });
            }
        }
    }

    @Test
    void namesTheLocksThatClientsWaitForLongest(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(1, directory)) {
            CoordinationNode node = cluster.start("n1");
            NodeMetrics metrics = new NodeMetrics(node);
            metrics.bindTo(registry);
            try (Session holder = node.openSession();
                    Session waiter = node.openSession()) {
                holder.locks().acquire(LockRequest.exclusive("contended", Duration.ofMinutes(1)));
                holder.locks().acquire(LockRequest.exclusive("free", Duration.ofMinutes(1)));
                Object unused = waiter.locks()
                        .acquireAsync(LockRequest.exclusive("contended", Duration.ofMinutes(1))
                                .waiting(Duration.ofMinutes(1)));
                Awaitility.await().untilAsserted(() -> {
                    metrics.refresh();
                    assertThat(registry.find("balsa.state.lock.wait").gauges())
                            .singleElement()
                            .satisfies(wait -> {
                                assertThat(wait.getId().getTag("lock")).isEqualTo("contended");
                                assertThat(wait.value()).isGreaterThanOrEqualTo(1);
                            });
                });
                AtomicReference<Measured> last = new AtomicReference<>(measure(node, metrics));
                Awaitility.await("the wait grows although nothing is written").until(() -> {
                    Measured now = measure(node, metrics);
                    Measured before = last.getAndSet(now);
                    return now.index() == before.index() && now.waitSeconds() > before.waitSeconds();
                });
            }
        }
    }

    private record Measured(long index, double waitSeconds) {}

    private Measured measure(CoordinationNode node, NodeMetrics metrics) {
        metrics.refresh();
        return new Measured(
                node.status().lastIndex(),
                registry.get("balsa.state.lock.wait").gauge().value());
    }
}
