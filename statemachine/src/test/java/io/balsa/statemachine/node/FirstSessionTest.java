package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions that are opened before the cluster is ready. */
class FirstSessionTest {
    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir
    private Path directory;

    private static SessionOptions waitingFor(Duration time) {
        return SessionOptions.builder().openTimeout(time).build();
    }

    /** On followers too, and in any order. Each session sees the writes of the others. */
    @Test
    void openRightAfterTheStartOfTheirNodes() throws Exception {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            List<CompletableFuture<Session>> opening = List.of("n1", "n2", "n3").stream()
                    .map(cluster::start)
                    .map(node -> CompletableFuture.supplyAsync(node::openSession))
                    .toList();
            for (CompletableFuture<Session> one : opening) {
                Session session = one.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
                assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
                String key = "key" + session.id();
                session.keyValues().put(key, "value");
                for (CompletableFuture<Session> other : opening) {
                    assertThat(other.join().keyValues().get(key, ReadConsistency.LINEARIZABLE))
                            .isPresent();
                }
            }
            opening.forEach(session -> session.join().close());
        }
    }

    @Test
    void nameTheMembersThatAreMissing() {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            CoordinationNode node = cluster.start("n1");
            assertThatThrownBy(() -> node.openSession(waitingFor(SHORT)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasCauseInstanceOf(NotReadyException.class)
                    .hasMessageStartingWith("no session could be opened: node n1 is not ready after 500 ms: ")
                    .hasMessageContaining("node n2 at 127.0.0.1:")
                    .hasMessageContaining("node n3 at 127.0.0.1:");
        }
    }

    @Test
    void endWhenTheirNodeIsClosed() {
        try (TestCluster cluster = TestCluster.stopped(2, directory)) {
            CoordinationNode node = cluster.start("n1");
            CompletableFuture<Session> opening = CompletableFuture.supplyAsync(node::openSession);
            cluster.stop("n1");
            assertThatThrownBy(() -> opening.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("node n1 is closed");
        }
    }

    @Test
    void openInTheBackgroundWhileTheirNodesFindEachOther() {
        SessionOptions options = SessionOptions.builder()
                .requestTimeout(SHORT)
                .openInBackground(true)
                .build();
        try (TestCluster cluster = TestCluster.stopped(2, directory)) {
            try (Session session = cluster.start("n1").openSession(options)) {
                assertThat(session.state()).isEqualTo(SessionState.LOST);
                assertThatThrownBy(() -> session.keyValues().put("key", "value"))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageStartingWith(
                                "put 'key' was not sent: the cluster has not answered yet: node n1 is not ready: ")
                        .hasMessageContaining("node n2 at 127.0.0.1:");
                assertThatThrownBy(() -> session.keyValues().get("key", ReadConsistency.LOCAL))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining("node n2 at 127.0.0.1:");

                CompletableFuture<SessionState> connected = new CompletableFuture<>();
                session.addListener(state -> {
                    if (state == SessionState.CONNECTED) {
                        connected.complete(state);
                    }
                });
                cluster.start("n2");

                assertThat(connected).succeedsWithin(TestTimeouts.DEFAULT);
                assertThat(session.id()).isPositive();
            }
        }
    }

    @Test
    void thatOpenInTheBackgroundEndWithTheirNode() {
        SessionOptions options = SessionOptions.builder().openInBackground(true).build();
        try (TestCluster cluster = TestCluster.stopped(2, directory)) {
            CoordinationNode node = cluster.start("n1");
            Session session = node.openSession(options);
            CompletableFuture<Long> waiting = session.keyValues().putAsync("key", new byte[0]);
            cluster.stop("n1");
            assertThat(waiting)
                    .failsWithin(TestTimeouts.DEFAULT)
                    .withThrowableThat()
                    .withMessageContaining("the session is closed");
            assertThat(session.state()).isEqualTo(SessionState.CLOSED);
            assertThatThrownBy(() -> node.openSession(options)).hasMessageContaining("node n1 is closed");
        }
    }

    /** Like behind a firewall that has only the ports for members open. */
    private static CoordinationNode.Builder unreachableForClients(CoordinationNode.Builder node) {
        return node.clientHost("no-such-host.invalid").listenHost("127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reachTheLeaderByThePortForMembers(boolean hasFixedClientPort) {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            cluster.describe(node -> hasFixedClientPort
                    ? unreachableForClients(node)
                    : unreachableForClients(node).clientPort(0));
            List.of("n1", "n2", "n3").forEach(cluster::start);
            try (Session session = cluster.node(cluster.awaitFollower()).openSession()) {
                session.keyValues().put("key", "value");
                assertThat(session.keyValues().get("key")).isPresent();
            }
        }
    }

    @Test
    void overTheNetworkWaitForServersThatStartLater() throws Exception {
        try (TestCluster cluster = TestCluster.stopped(1, directory)) {
            String address = cluster.clientAddresses();
            assertThatThrownBy(() -> Session.connect(address, waitingFor(SHORT)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("tried " + address + " (");
            CompletableFuture<Session> opening =
                    CompletableFuture.supplyAsync(() -> Session.connect(address, waitingFor(Duration.ofSeconds(60))));
            cluster.start("n1");
            try (Session session = opening.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)) {
                assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
            }
        }
    }
}
