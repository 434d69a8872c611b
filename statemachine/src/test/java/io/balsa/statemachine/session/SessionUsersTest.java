package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an application is told while the cluster refuses its user. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SessionUsersTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    /** So long that no test passes by waiting for it. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Door door = new Door(CLIENTS.connection());
    private final NettyServiceServer port = CLIENTS.port(door, 0);

    /** Passes requests to the node, of the user who has the right password. */
    private static final class Door implements RaftService {
        private final RaftService node;
        private final AtomicInteger checks = new AtomicInteger();
        private volatile String password = "right";

        Door(RaftService node) {
            this.node = node;
        }

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            checks.incrementAndGet();
            return client.credentials()
                            .filter(proof -> proof.secret().equals(password))
                            .isPresent()
                    ? CompletableFuture.completedFuture(node)
                    : CompletableFuture.failedFuture(new ClientRefusedException("wrong name or password"));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return node.submit(request);
        }
    }

    private String address() {
        return "127.0.0.1:" + port.port();
    }

    private static SessionOptions.Builder options(String password) {
        return SessionOptions.builder().requestTimeout(PATIENCE).credentials(Credentials.password("alice", password));
    }

    @Test
    void aWrongPasswordFailsAtOnceAndIsNamedWithItsUser() {
        assertThatThrownBy(() -> Session.connect(address(), options("wrong").build()))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining(address() + " refuses the password of alice: wrong name or password");
        assertThat(door.checks).hasValue(1);
        try (StateClient client =
                StateClient.connect(address(), options("wrong").build())) {
            assertThatThrownBy(() -> client.keyValues().put("key", "value")).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> client.keyValues().get("key")).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> client.lock("lock")).isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void theRightPasswordOpensASession() {
        try (Session session = Session.connect(address(), options("right").build())) {
            session.keyValues().put("key", "value");
            assertThat(session.keyValues().get("key")).isPresent();
        }
    }

    @Test
    void requestsThatWaitForASessionInTheBackgroundFailToo() {
        SessionOptions options = options("later right").openInBackground(true).build();
        try (Session session = Session.connect(address(), options)) {
            assertThat(session.keyValues().putAsync("key", new byte[0]))
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> session.keyValues().get("key", ReadConsistency.LOCAL))
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> session.locks().acquire("lock", Duration.ofSeconds(10), PATIENCE))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("the password of alice");
            assertThatThrownBy(() -> session.barriers().arrive("barrier", 2, PATIENCE))
                    .isInstanceOf(AccessDeniedException.class);

            door.password = "later right";
            Awaitility.await().atMost(TestTimeouts.DEFAULT).until(() -> session.state() == SessionState.CONNECTED);
            session.keyValues().put("key", "value");
        }
    }

    /** The user may be created after the application has started. */
    @Test
    void aWatchBeginsWhenTheUserIsAccepted() {
        CompletableFuture<ServiceList> first = new CompletableFuture<>();
        try (StateClient client =
                StateClient.connect(address(), options("later right").build())) {
            client.watchServices("shop", new ServiceConsumer(list -> first.complete(list), event -> {}));
            assertThatThrownBy(() -> client.keyValues().get("key")).isInstanceOf(AccessDeniedException.class);
            assertThat(first).isNotDone();
            door.password = "later right";
            assertThat(first).succeedsWithin(TestTimeouts.DEFAULT);
        }
    }
}
