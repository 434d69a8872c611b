package io.balsa.raft.internal.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.TestCluster;
import io.balsa.raft.internal.node.TestHardState;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How a node waits until it can serve strong reads. */
class ReadinessTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final RecordingTransport transport = new RecordingTransport() {
        @Override
        public Optional<Obstacle> obstacle(NodeId peer) {
            return peer.equals(N2) ? Optional.of(new Obstacle("host:2", "no answer within 2 s", 1)) : Optional.empty();
        }
    };
    private final TestHardState hardState = new TestHardState();

    private RaftNode start(NodeId... voters) {
        RaftNode node = RaftNode.builder(N1)
                .voters(List.of(voters))
                .log(new TestLog())
                .hardState(hardState)
                .transport(transport)
                .stateMachine(new TestMachine())
                .clock(SystemClock.INSTANCE)
                .options(TestCluster.options().build())
                .build();
        node.start();
        return node;
    }

    @Test
    void eachMemberOfAGroupThatHasALeaderIsReady() {
        try (TestCluster cluster = new TestCluster(3).start()) {
            cluster.servers.values().forEach(server -> server.node.awaitReady(LONG));
        }
    }

    @Test
    void namesTheMembersThatTheTransportCannotReach() {
        try (RaftNode node = start(N1, N2, N3)) {
            assertThat(node.whyNotReady())
                    .startsWith("node n1 is not ready: there is no leader, and it can't reach node n2 at host:2");
            assertThatThrownBy(() -> node.awaitReady(SHORT))
                    .isInstanceOf(NotReadyException.class)
                    .hasMessageStartingWith(
                            "node n1 is not ready after 200 ms: there is no leader, and it can't reach node n2 at"
                                    + " host:2 (no answer within 2 s; 1 attempt).");
        }
    }

    @Test
    void namesTheLikelyCauseIfItReachesAllMembersButHearsNone() {
        try (RaftNode node = start(N1, N3)) {
            assertThat(node.whyNotReady())
                    .contains("there is no leader", "can't reach this node: a DNS cache may have its old IP address");
        }
    }

    @Test
    void endsWithTheCauseWhenTheNodeHalts() {
        StorageException failure = new StorageException("the disk is gone");
        // It can't vote for itself.
        hardState.failWith(failure);
        try (RaftNode node = start(N1)) {
            assertThatThrownBy(() -> node.awaitReady(LONG))
                    .isInstanceOf(NotReadyException.class)
                    .hasMessageContaining("node n1 halted")
                    .hasRootCause(failure);
        }
    }

    @Test
    void endsWhenTheOthersHaveRemovedTheNode() {
        try (RaftNode node = start(N1, N2, N3)) {
            CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> node.awaitReady(LONG));
            transport.receiver.onRefused(N2, new Refusal(Refusal.Kind.REMOVED, false, "removed"));
            assertThatThrownBy(() -> ready.get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(NotReadyException.class)
                    .hasMessageContaining("node n1 was removed from cluster 'balsa'");
        }
    }
}
