package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that refuses commands since it gets too many, and answers each of them. */
@Timeout(TestTimeouts.TEST_SECONDS)
class BusyClusterTest {
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private RaftService limited(RaftService node) {
        return request -> isBusy.get() && request instanceof ClientRequest.Propose propose && !propose.isUpkeep()
                ? CompletableFuture.completedFuture(new ClientResponse.Busy("RateLimited"))
                : node.submit(request);
    }

    @Test
    void theSessionStaysConnected() {
        SessionOptions options = SessionOptions.builder()
                .requestTimeout(Duration.ofSeconds(1))
                .openTimeout(Duration.ofSeconds(40))
                .build();
        List<SessionState> states = new CopyOnWriteArrayList<>();
        try (LocalCluster cluster =
                        LocalCluster.start(1, node -> CoordinationNodeAccess.clientService(node, this::limited));
                // In this process each refusal comes at once. A timeout before it would leave the outcome unknown.
                Session session = cluster.node("n1").openSession(options)) {
            session.addListener(states::add);
            isBusy.set(true);
            assertThatThrownBy(() -> session.keyValues().put("k", new byte[0]))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("busy: RateLimited");
            assertThat(states).doesNotContain(SessionState.SUSPENDED);
            isBusy.set(false);
        }
    }

    @Test
    void aRejectedOpeningDoesNotBlameTheNetwork() {
        assertThat(Failures.ofOpening("open", new BusyException("RateLimited")))
                .isInstanceOf(NotAppliedException.class)
                .hasMessage("no session could be opened: RateLimited");
    }
}
