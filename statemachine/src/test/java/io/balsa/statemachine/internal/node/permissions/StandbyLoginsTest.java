package io.balsa.statemachine.internal.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.health.SecurityReport;
import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A session is logged in at every node before its leader fails. */
@Timeout(TestTimeouts.TEST_SECONDS)
class StandbyLoginsTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    /** The greetings and logins at all nodes, and the connections over which followers forward. */
    private final AtomicInteger handshakes = new AtomicInteger();

    private final class HandshakeCounter implements RaftService {
        private final RaftService service;

        HandshakeCounter(RaftService service) {
            this.service = service;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return service.submit(request);
        }

        @Override
        public RaftService forClient(String host) {
            handshakes.incrementAndGet();
            return service;
        }
    }

    private static SessionOptions.Builder options() {
        return SessionOptions.builder().requestTimeout(LONG).ttl(LONG);
    }

    private static AccessGate gateOf(CoordinationNode node) {
        return CoordinationNodeAccess.running(node).access();
    }

    /** Only the session has no certificate. */
    private static boolean hasClient(CoordinationNode node) {
        SecurityMeter meter =
                node.services().get(SecurityMeter.SERVICE, SecurityMeter.class).orElseThrow();
        return meter.report().clients().containsKey(SecurityReport.NO_CERTIFICATE);
    }

    private static void addUser(LocalCluster cluster) {
        try (StateClient admin =
                cluster.node(cluster.awaitLeader(LONG)).withoutSession(options().build())) {
            await("all members have announced their formats").ignoreExceptions().until(() -> {
                admin.users().add("shop", Optional.of("secret"), Set.of(Users.ADMIN), false);
                return true;
            });
        }
        await().until(() -> cluster.nodes().stream().allMatch(CoordinationNode::hasUsers));
    }

    @Test
    void aFailoverCostsNoHandshakeAndNoPasswordHash(@TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("cluster.key"), ClusterKey.create());
        Path publicPart = Files.writeString(
                folder.resolve("cluster.pem"), ClusterKey.read(key).publicPart());
        try (LocalCluster cluster = LocalCluster.start(
                3,
                node -> CoordinationNodeAccess.clientService(
                        node.tls(TlsOptions.clusterKey(key)), HandshakeCounter::new))) {
            addUser(cluster);
            SessionOptions options = options()
                    .tls(TlsOptions.clusterKey(publicPart))
                    .credentials(Credentials.password("shop", "secret"))
                    .build();
            List<AccessGate> gates =
                    cluster.nodes().stream().map(StandbyLoginsTest::gateOf).toList();
            try (Session session = Session.connect(cluster.clientAddresses(), options)) {
                List<SessionState> states = new CopyOnWriteArrayList<>();
                session.addListener(states::add);
                await().untilAsserted(() -> assertThat(cluster.nodes()).allMatch(StandbyLoginsTest::hasClient));
                int before = handshakes.get();
                assertThat(before).as("a greeting and a login at each node").isGreaterThanOrEqualTo(6);

                cluster.stop(cluster.awaitLeader(LONG));
                cluster.awaitLeader(LONG);
                session.keyValues().put("after", "the failover");

                assertThat(handshakes).hasValue(before);
                assertThat(gates).allMatch(gate -> gate.logins().hashes() == 1);
                assertThat(states).doesNotContain(SessionState.SUSPENDED, SessionState.LOST);
            }
        }
    }

    @Test
    void aSessionIsSuspendedWhenItsOnlyNodeClosesAndSurvivesThat() {
        // With this TTL, no keep-alive is due before the test's timeout.
        SessionOptions options = options().ttl(Duration.ofHours(1)).build();
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = Session.connect(cluster.clientAddresses(), options)) {
            long id = session.id();
            cluster.stop("n1");
            await().until(() -> session.state() == SessionState.SUSPENDED);
            cluster.start("n1");
            await().until(() -> session.state() == SessionState.CONNECTED);
            assertThat(session.id()).isEqualTo(id);
        }
    }

    @Test
    @Tag("slow")
    void aLoginIsNotConfirmedAfterItsPasswordOrTokenWasWithdrawn() {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            addUser(cluster);
            CoordinationNode node = cluster.node("n1");
            try (StateClient admin = node.withoutSession(options().build())) {
                Users.NewToken token = admin.users().addToken("shop", Optional.empty());
                UserService byPassword = logIn(node, Credentials.password("shop", "secret"));
                UserService byToken = logIn(node, Credentials.token(token.text()));

                admin.users().removeToken(token.id());
                assertThat(byToken.confirmLogin().join()).isFalse();
                assertThat(byPassword.confirmLogin().join()).isTrue();

                admin.users().setPassword("shop", "another");
                assertThat(byPassword.confirmLogin().join()).isFalse();
            }
        }
    }

    private static UserService logIn(CoordinationNode node, Credentials credentials) {
        return gateOf(node)
                .user(new ClientIdentity("127.0.0.1", Optional.empty(), false, Optional.of(credentials)))
                .join();
    }
}
