package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static io.balsa.statemachine.session.TestClients.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.engine.SessionThreads;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sessions with a failing connection. */
class SessionFaultsTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final SessionOptions IMPATIENT = SessionOptions.builder()
            .requestTimeout(Duration.ofSeconds(2))
            .openTimeout(LONG)
            .build();

    private final FaultyService server = CLIENTS.faultyConnection();
    private final RaftClient client = CLIENTS.through(server);
    private final Session other = CLIENTS.connect();

    @Test
    @Tag("case-57")
    void aRetryAfterALostReplyHasOneEffectAndTheSameResult() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        server.loseReplies(3);
        int before = server.proposals();
        CompareAndSetResult result = session.keyValues().compareAndSet("once", Expected.absent(), new byte[] {1});
        assertThat(server.proposals() - before).isEqualTo(4);
        assertThat(result.isSet())
                .as("the retries found the result of the first attempt")
                .isTrue();

        server.loseReplies(1);
        LockGrant grant = session.locks().acquire("once", TTL, Duration.ZERO).orElseThrow();
        assertThat(other.locks().show("once").holder())
                .hasValueSatisfying(holder -> assertThat(holder.count()).isEqualTo(1));
        server.loseReplies(1);
        assertThat(session.locks().release(grant.id()))
                .as("the first attempt released it")
                .isTrue();
    }

    @Test
    @Tag("case-57")
    void openingASessionAgainAfterALostReplyGivesTheSameSession() {
        server.loseReplies(2);
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        assertThat(session.keyValues().put("opened", "1")).isPositive();
    }

    @Test
    @Tag("case-58")
    void aCommandOfASessionThatTheClusterEndedIsRefusedAndNeverExecuted() {
        // Its clock stands still, so it does not notice the end of its time.
        ClientMachine frozen = () -> 42;
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofSeconds(2))
                .keepAlive(false)
                .build();
        try (Session session = ClientSession.open(client, () -> {}, options, new SessionThreads(frozen, client))) {
            session.services().register(ServiceInstance.of("expired", "a", "host", 1));
            awaitThat(() -> other.services().discover("expired").services().isEmpty());
            assertThat(session.state()).isEqualTo(SessionState.CONNECTED);

            assertThatThrownBy(() -> session.keyValues().put("expired", "never"))
                    .isInstanceOf(SessionExpiredException.class)
                    .hasMessageContaining("put 'expired'")
                    .hasMessageContaining("opens another");
            assertThat(session.state()).isEqualTo(SessionState.LOST);
            assertThat(other.keyValues().get("expired")).isEmpty();
            assertThat(session.keyValues().put("expired", "once")).isPositive();
            assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        }
    }

    @Test
    @Tag("case-60")
    void aTimeoutIsUnknownAndARefusalIsNotApplied() {
        Session session = CLIENTS.over(client, IMPATIENT);
        server.loseReplies(Integer.MAX_VALUE);
        assertThatThrownBy(() -> session.keyValues().put("unknown", "1"))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("put 'unknown'");
        assertThat(other.keyValues().get("unknown")).as("as it happened").isPresent();
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);

        server.loseReplies(0);
        server.unreachable(true);
        assertThatThrownBy(() -> session.keyValues().put("not-applied", "1"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'not-applied'");
        server.unreachable(false);
        assertThat(session.keyValues().get("not-applied")).isEmpty();
        session.keyValues().put("again", "1");
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    @Tag("case-60")
    void aLockWithAnUnknownGrantIsReleased() {
        Session session = CLIENTS.over(client, IMPATIENT);
        server.loseReplies(Integer.MAX_VALUE);
        assertThatThrownBy(() -> session.locks().acquire("doubtful", LONG, Duration.ZERO))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("'doubtful'");
        awaitThat(() -> other.locks().show("doubtful").isHeld());
        server.loseReplies(0);
        awaitThat(() -> !other.locks().show("doubtful").isHeld());
    }

    @Test
    @Tag("case-74")
    void aCancelIsRepeatedWhileTheClusterIsAtALimit() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        LockGrant held = other.locks().acquire("full", TTL, Duration.ZERO).orElseThrow();
        var waiting = session.locks().acquireAsync("full", TTL, LONG);
        awaitThat(() -> other.locks().show("full").waiters().size() == 1);

        List<Long> sequences = new CopyOnWriteArrayList<>();
        List<Error.Code> refusals =
                List.of(Error.Code.LIMIT, Error.Code.TOO_MANY_OUTSTANDING, Error.Code.LIMIT, Error.Code.UNSPECIFIED);
        server.refuse(command -> {
            if (!command.hasCancelAcquire()) {
                return Error.Code.UNSPECIFIED;
            }
            sequences.add(command.getSequence());
            return refusals.get(Math.min(sequences.size(), refusals.size()) - 1);
        });
        waiting.cancel(false);
        awaitThat(() -> other.locks().show("full").waiters().isEmpty());

        assertThat(sequences)
                .as("after a stored refusal the command needs a new number")
                .hasSize(4);
        assertThat(sequences.get(1)).isGreaterThan(sequences.get(0)).isEqualTo(sequences.get(2));
        assertThat(sequences.get(3)).isGreaterThan(sequences.get(2));
        assertThat(other.locks().release(held.id())).isTrue();
    }

    @Test
    @Tag("case-60")
    void aRefusalThatIsNotStoredLeavesTheOutcomeUnknown() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        server.refuse(command -> command.hasPut() ? Error.Code.TOO_MANY_OUTSTANDING : Error.Code.UNSPECIFIED);
        assertThatThrownBy(() -> session.keyValues().put("refused", "1")).isInstanceOf(OutcomeUnknownException.class);
        server.refuse(command -> command.hasPut() ? Error.Code.LIMIT : Error.Code.UNSPECIFIED);
        assertThatThrownBy(() -> session.keyValues().put("refused", "1")).isInstanceOf(NotAppliedException.class);
    }

    @Test
    @Tag("case-75")
    @Tag("slow")
    void aClientThatIsCutOffGivesUpItsSessionByItsOwnClockAndGoesOnInAnother() throws Exception {
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofSeconds(6))
                .requestTimeout(Duration.ofSeconds(1))
                .openTimeout(LONG)
                .build();
        List<SessionState> states = new CopyOnWriteArrayList<>();
        Session session = CLIENTS.over(client, options);
        session.addListener(states::add);
        CompletableFuture<Optional<LockGrant>> waiting = session.locks()
                .acquireAsync("cut", LONG, Duration.ZERO)
                .thenCompose(grant -> session.locks().acquireAsync("cut", TTL, LONG));
        awaitThat(() -> other.locks().show("cut").waiters().size() == 1);

        server.unreachable(true);
        awaitThat(() -> states.contains(SessionState.LOST));
        assertThat(session.remaining()).isZero();
        server.unreachable(false);
        assertThat(session.locks()
                        .release(waiting.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)
                                .orElseThrow()
                                .id()))
                .as("the first holder ended with its session")
                .isTrue();
        // Listeners have a thread of their own. If timers are late, the session is lost without being suspended first.
        awaitThat(() -> states.lastIndexOf(SessionState.CONNECTED) > states.indexOf(SessionState.LOST));
    }

    @Test
    @Tag("case-76")
    void aWaiterGetsTheLockAlthoughItsReadsAreLost() throws Exception {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        LockGrant held = other.locks().acquire("rearm", TTL, Duration.ZERO).orElseThrow();
        var waiting = session.locks().acquireAsync("rearm", TTL, LONG);
        awaitThat(() -> other.locks().show("rearm").waiters().size() == 1);
        server.loseAnswersToReads(2);
        other.locks().release(held.id());
        LockGrant grant =
                waiting.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS).orElseThrow();
        assertThat(grant.token()).isGreaterThan(held.token());
    }

    @Test
    void commandsBeyondTheWindowWaitForTheServer() throws Exception {
        Session session = CLIENTS.over(
                client, SessionOptions.builder().requestTimeout(LONG).build());
        session.keyValues().put("window", "0");
        server.silent(true);
        List<CompletableFuture<Long>> sent = new ArrayList<>();
        for (int i = 0; i < 4_100; i++) {
            sent.add(session.keyValues().putAsync("window", new byte[1]));
        }
        assertThat(sent).noneMatch(CompletableFuture::isDone);
        CompletableFuture<Long> waiting =
                CompletableFuture.supplyAsync(() -> session.keyValues().put("window", "last"));
        server.silent(false);
        for (CompletableFuture<Long> command : sent) {
            assertThat(command.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isPositive();
        }
        assertThat(waiting.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isPositive();
    }

    @Test
    @Tag("case-65")
    void localReadsNeverGoBackwards() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        session.keyValues().put("local", "old");
        ClientResponse old = server.submit(new ClientRequest.Read(
                        ReadConsistency.LOCAL,
                        0,
                        Wire.query(query -> query.setGetKey(GetKey.newBuilder().setKey("local"))),
                        1_000))
                .join();
        long revision = session.keyValues().put("local", "new");
        assertThat(session.keyValues().get("local")).isPresent();
        server.answerTheNextReadAsOnce(old);
        assertThat(session.keyValues().get("local", ReadConsistency.LOCAL)).hasValueSatisfying(value -> {
            assertThat(value.text()).isEqualTo("new");
            assertThat(value.revision()).isEqualTo(revision);
        });
    }
}
