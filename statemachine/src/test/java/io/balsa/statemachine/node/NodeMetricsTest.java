package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.node.requests.NodeFigures;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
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

    @Test
    void theMetersEndWithTheirNodeAndDescribeItsSuccessor(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(1, directory)) {
            CoordinationNode first = cluster.start("n1");
            new NodeMetrics(first).bindTo(registry);
            cluster.stop("n1");
            assertThat(registry.getMeters()).isEmpty();

            CoordinationNode second = cluster.start("n1");
            new NodeMetrics(second).bindTo(registry);
            new NodeMetrics(first).bindTo(registry);
            second.awaitReady(TestTimeouts.DEFAULT);
            assertThat(registry.get("balsa.raft.leader.known").gauge().value()).isOne();
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void theSilenceOfAFollowerGrowsWhenItIsReadAlone() {
        try (TestCluster cluster = TestCluster.inMemory(1)) {
            CoordinationNode node = cluster.node("n1");
            new NodeMetrics(node).bindTo(registry);
            node.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), "127.0.0.1:" + LocalPorts.free()))
                    .join();
            Gauge silence = awaitGauge("balsa.raft.follower.silence");
            double before = silence.value();
            Awaitility.await().until(() -> silence.value() > before);

            node.changeMembers(new MembershipChange.Remove(NodeId.of("n2"))).join();
            awaitNoGauge("balsa.raft.follower.silence");
        }
    }

    @Test
    void aLockWaitComesGrowsAndGoesWhenItIsReadAlone() {
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session holder = cluster.node("n1").openSession();
                Session waiter = cluster.node("n1").openSession()) {
            new NodeMetrics(cluster.node("n1")).bindTo(registry);
            LockRequest request = LockRequest.exclusive("contended", Duration.ofMinutes(5));
            LockGrant held = holder.locks().acquire(request).orElseThrow();
            Object unused = waiter.locks().acquireAsync(request.waiting(Duration.ofMinutes(5)));
            Gauge wait = awaitGauge("balsa.state.lock.wait");
            double before = wait.value();
            Awaitility.await().until(() -> wait.value() > before);

            holder.locks().release(held.id());
            awaitNoGauge("balsa.state.lock.wait");
        }
    }

    @Test
    void measuringSendsNoReadWhileNobodyWaitsForALock() {
        try (TestCluster cluster = TestCluster.inMemory(1)) {
            CoordinationNode node = cluster.node("n1");
            long before = requests(node);
            NodeMetrics metrics = new NodeMetrics(node);
            metrics.bindTo(registry);
            metrics.refresh();
            assertThat(requests(node)).isEqualTo(before);
        }
    }

    private static long requests(CoordinationNode node) {
        return CoordinationNodeAccess.running(node).raft().figures().requests().stream()
                .filter(kind -> !kind.kind().equals("command"))
                .mapToLong(NodeFigures.Requests::accepted)
                .sum();
    }

    private Gauge awaitGauge(String name) {
        return Awaitility.await().until(() -> registry.find(name).gauge(), Objects::nonNull);
    }

    private void awaitNoGauge(String name) {
        Awaitility.await().until(() -> registry.find(name).gauges().isEmpty());
    }

    private record Measured(long index, double waitSeconds) {}

    private Measured measure(CoordinationNode node, NodeMetrics metrics) {
        metrics.refresh();
        return new Measured(
                node.status().lastIndex(),
                registry.get("balsa.state.lock.wait").gauge().value());
    }
}
