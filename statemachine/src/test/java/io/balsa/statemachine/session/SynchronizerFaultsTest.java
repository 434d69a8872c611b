package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static io.balsa.statemachine.session.TestClients.awaitThat;
import static io.balsa.statemachine.session.TestClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.statemachine.internal.proto.Error;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counters and barriers with a failing connection. */
class SynchronizerFaultsTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final Duration SHORT = Duration.ofMillis(50);
    private static final SessionOptions IMPATIENT = SessionOptions.builder()
            .requestTimeout(Duration.ofMillis(300))
            .openTimeout(LONG)
            .build();

    private final FaultyService server = CLIENTS.faultyConnection();
    private final RaftClient client = CLIENTS.through(server);
    private final Session other = CLIENTS.connect();

    @Test
    @Tag("case-57")
    void aRepeatedCommandCountsOnce() throws Exception {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        server.loseReplies(3);
        assertThat(session.counters().add("once", 5)).isEqualTo(new CounterUpdate(0, 5, true));
        assertThat(other.counters().get("once").value()).isEqualTo(5);

        server.loseReplies(2);
        CompletableFuture<OptionalLong> waiting = session.barriers().arriveAsync("once", 3, LONG);
        awaitThat(() -> other.barriers().show("once").waiting() > 0);
        assertThat(other.barriers().arrive("once", 3, SHORT)).isEmpty();
        CompletableFuture<OptionalLong> second = other.barriers().arriveAsync("once", 3, LONG);
        assertThat(other.barriers().arrive("once", 3, LONG)).isEqualTo(done(waiting));
        assertThat(done(second)).isEqualTo(done(waiting));
    }

    @Test
    @Tag("case-76")
    void aWaitingPartyAsksAgainAfterALostAnswer() throws Exception {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        other.counters().set("lost", 1);
        CompletableFuture<OptionalLong> barrier = session.barriers().arriveAsync("lost", 2, LONG);
        CompletableFuture<Boolean> counter = session.counters().awaitAtMostAsync("lost", 0, LONG);
        awaitThat(() -> other.barriers().show("lost").waiting() == 1);
        server.loseAnswersToReads(5);

        other.counters().set("lost", 0);
        assertThat(other.barriers().arrive("lost", 2, LONG)).isEqualTo(done(barrier));
        assertThat(done(counter)).isTrue();
    }

    @Test
    @Tag("case-60")
    void aPartyWithAnUnknownArrivalLeavesWhenTheClusterAnswers() {
        Session session = CLIENTS.over(client, IMPATIENT);
        server.loseReplies(Integer.MAX_VALUE);
        assertThatThrownBy(() -> session.barriers().arrive("doubtful", 2, SHORT))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("'doubtful'");
        awaitThat(() -> other.barriers().show("doubtful").waiting() == 1);
        server.loseReplies(0);
        awaitThat(() -> other.barriers().show("doubtful").waiting() == 0);
    }

    @Test
    void aPartyThatPassedBeforeItsTimeoutLearnsIt() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        AtomicReference<OptionalLong> passed = new AtomicReference<>();
        server.refuse(command -> {
            if (command.hasLeaveBarrier() && passed.get() == null) {
                // The last party arrives while the command of the other one to leave is under way.
                passed.set(other.barriers().arrive("late", 2, LONG));
            }
            return Error.Code.UNSPECIFIED;
        });
        server.loseAnswersToReads(Integer.MAX_VALUE);

        OptionalLong generation = session.barriers().arrive("late", 2, SHORT);

        assertThat(generation).isPresent().isEqualTo(passed.get());
        server.loseAnswersToReads(0);
    }

    @Test
    void aRefusedLeaveIsRepeated() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        AtomicInteger asked = new AtomicInteger();
        server.refuse(command ->
                command.hasLeaveBarrier() && asked.incrementAndGet() < 3 ? Error.Code.LIMIT : Error.Code.UNSPECIFIED);
        assertThat(session.barriers().arrive("refused", 2, SHORT)).isEmpty();
        assertThat(asked).hasValue(3);
        assertThat(other.barriers().show("refused").waiting()).isZero();
    }

    @Test
    void aRefusedArrivalIsNotStored() {
        Session session = CLIENTS.over(client, SessionOptions.defaults());
        server.refuse(command -> command.hasArriveAtBarrier() ? Error.Code.LIMIT : Error.Code.UNSPECIFIED);
        assertThatThrownBy(() -> session.barriers().arrive("full", 2, LONG))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("limit");
        assertThat(other.barriers().show("full").waiting()).isZero();
    }

    @Test
    void aWaitForACounterFailsWithoutAnAnswerAtItsEnd() {
        Session session = CLIENTS.over(client, IMPATIENT);
        other.counters().set("cut", 1);
        server.unreachable(true);
        assertThatThrownBy(() -> session.counters().awaitAtMost("cut", 0, SHORT))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("'cut'");
        server.unreachable(false);

        CompletableFuture<Boolean> waiting = session.counters().awaitAtMostAsync("cut", 0, Duration.ofSeconds(1));
        server.loseAnswersToReads(Integer.MAX_VALUE);
        assertThatThrownBy(() -> done(waiting)).hasCauseInstanceOf(NotAppliedException.class);
    }
}
