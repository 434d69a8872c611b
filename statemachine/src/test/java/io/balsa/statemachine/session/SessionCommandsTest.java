package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitedLock;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.LockQueued;
import io.balsa.statemachine.internal.proto.LockReleased;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SessionOpened;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands of a session. The test answers them, and everything runs on the thread of the test. */
class SessionCommandsTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = TTL.minusSeconds(1);
    private static final int MAX_UNDER_WAY = 512;

    private final List<Runnable> scheduled = new ArrayList<>();
    private final ManualTimer runtime = new ManualTimer() {
        @Override
        public Runnable schedule(long delayNanos, Runnable command) {
            scheduled.add(command);
            return super.schedule(delayNanos, command);
        }
    };
    private final ManualServer server = new ManualServer(runtime);
    private final List<CompletableFuture<ClientResponse>> sent = server.sent();
    private final RaftClient client = server.client();
    private final ClientSession session = open();

    private ClientSession open() {
        SessionOptions options = SessionOptions.builder()
                .ttl(TTL)
                .requestTimeout(REQUEST_TIMEOUT)
                .keepAlive(false)
                .build();
        CompletableFuture<ClientSession> opening = ClientSession.openAsync(client, () -> {}, options, runtime);
        server.answer(
                0,
                Result.newBuilder().setSessionOpened(SessionOpened.newBuilder().setSession(7)));
        return opening.join();
    }

    @AfterEach
    void end() {
        client.close();
        session.detach();
    }

    private static Operation operation(String what) {
        return new Operation(what, command -> command.setKeepAlive(KeepAlive.getDefaultInstance()));
    }

    /** Sends commands up to the limit. The first of them is the second request of the session. */
    private void fillTheWindow() {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < MAX_UNDER_WAY; i++) {
            outcomes.add(session.engine().commands().submit(operation("fill the window")));
        }
        assertThat(outcomes).noneMatch(CompletableFuture::isDone);
        assertThat(sent).hasSize(1 + MAX_UNDER_WAY);
    }

    @Test
    void aLateTimerDoesNotFailACommandThatWasSentAfterItsWait() {
        fillTheWindow();
        CompletableFuture<Outcome> outcome = session.engine().commands().submit(operation("wait for room"));
        Runnable timeout = scheduled.get(scheduled.size() - 1);
        server.answer(1, Result.newBuilder());
        assertThat(sent).hasSize(1 + MAX_UNDER_WAY + 1);

        // The timer had started its task before it was cancelled.
        timeout.run();
        assertThat(outcome).isNotDone();
        server.answer(1 + MAX_UNDER_WAY, Result.newBuilder());
        assertThat(outcome).isCompletedWithValueMatching(value -> value.index() == 1 + MAX_UNDER_WAY + 1);
    }

    @Test
    void aCommandThatFailedAsNotSentIsNotSentLater() {
        fillTheWindow();
        CompletableFuture<Outcome> outcome = session.engine().commands().submit(operation("wait for room"));
        runtime.advance(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertThatThrownBy(outcome::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("was not sent");
        server.answer(1, Result.newBuilder());
        assertThat(sent).hasSize(1 + MAX_UNDER_WAY);
        assertThat(session.engine().commands().submit(operation("next")))
                .as("it took no room")
                .isNotDone();
    }

    @Test
    void aCommandThatWasNotSentBeforeTheEndOfTheSessionIsNotSentInIt() {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        session.engine().loop().execute(() -> {
            runtime.suspend(TTL.toMillis(), TimeUnit.MILLISECONDS);
            outcomes.add(session.engine().commands().submit(operation("put 'k'")));
        });
        assertThat(sent).as("the requests that open the sessions").hasSize(2);
        runtime.advance(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(outcomes.get(0)).isDone();
        assertThatThrownBy(outcomes.get(0)::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'k' was not sent: session 7 is lost")
                .hasMessageContaining("safe to try again");
    }

    /** Its outcome would probably be unknown. */
    @Test
    void aCommandWhoseSessionOpensAtTheEndOfItsTimeoutIsNotSent() {
        session.engine().sessions().present().endedWithItsCluster();
        CompletableFuture<Outcome> outcome = session.engine().commands().submit(operation("put 'k'"));
        runtime.advance(REQUEST_TIMEOUT.toMillis() - 1, TimeUnit.MILLISECONDS);

        Result.Builder opened =
                Result.newBuilder().setSessionOpened(SessionOpened.newBuilder().setSession(8));
        server.answer(1, opened);
        // After so late a response, the client renews the session before it uses it.
        server.answer(2, opened);

        assertThat(session.id()).isEqualTo(8);
        assertThat(sent).as("the requests that open the sessions").hasSize(3);
        assertThatThrownBy(() -> outcome.getNow(null))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'k' was not sent");
    }

    /** A retry is useless then, unlike after a loss. */
    @Test
    void aCommandThatWasNotSentBeforeTheSessionWasClosedSaysSo() {
        CompletableFuture<Outcome> outcome = session.engine().commands().submit(new Operation("put 'k'", command -> {
            command.setKeepAlive(KeepAlive.getDefaultInstance());
            session.detach();
        }));
        assertThatThrownBy(outcome::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'k': session 7 is closed; open a new one");
        assertThat(sent).as("the request that opened the session").hasSize(1);
    }

    /** The lock would stay held for its whole TTL. */
    @Test
    void aSessionIsDetachedOnlyWhenItsReleasesHaveArrived() throws Exception {
        CompletableFuture<Boolean> released = session.locks().releaseAsync(new LockId("job", 7, 1, 1));
        Thread ending = new Thread(session::detach);
        ending.start();
        await().atMost(TestTimeouts.DEFAULT).until(() -> session.state() == SessionState.CLOSED);
        server.answer(1, Result.newBuilder().setLockReleased(LockReleased.getDefaultInstance()));
        assertThat(released.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isTrue();
        ending.join();
    }

    @Test
    void aCommandThatReachedNoServerBeforeTheSessionWasClosedSaysSo() {
        CompletableFuture<Outcome> outcome = session.engine().commands().submit(operation("put 'k'"));
        server.rejectAll(new ClientResponse.Unavailable("it is starting"));
        CompletableFuture<Void> unused = session.closeAsync();
        assertThat(outcome).isNotDone();

        runtime.advance(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertThatThrownBy(outcome::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("it is starting");
    }

    @Test
    void aWaiterReadsByLeaseAndBelievesNoStateFromBeforeItsOwnRequest() {
        CompletableFuture<Optional<LockGrant>> lock =
                session.locks().acquireAsync(LockRequest.exclusive("lock", TTL).waiting(TTL));
        server.answer(1, Result.newBuilder().setLockQueued(LockQueued.getDefaultInstance()));
        Answer.Builder answer = Answer.newBuilder().setAwaitedLock(AwaitedLock.getDefaultInstance());

        sent.get(2).complete(new ClientResponse.Answer(1, answer.build().toByteArray()));
        assertThat(server.reads()).containsExactly(ReadConsistency.LEASE, ReadConsistency.LINEARIZABLE);

        answer.getAwaitedLockBuilder().setGranted(true).setToken(9);
        sent.get(3).complete(new ClientResponse.Answer(9, answer.build().toByteArray()));
        assertThat(lock)
                .isCompletedWithValueMatching(grant -> grant.orElseThrow().token() == 9);
    }

    @Test
    void anAcquisitionAsksOnceInTheNextSessionEvenIfItsPlaceWasLostBeforeItsSession() {
        CompletableFuture<Optional<LockGrant>> lock =
                session.locks().acquireAsync(LockRequest.exclusive("lock", TTL).waiting(TTL.multipliedBy(6)));
        server.answer(1, Result.newBuilder().setLockQueued(LockQueued.getDefaultInstance()));
        CompletableFuture<?> noticing = session.engine().commands().submit(operation("notice the loss"));
        Answer neitherWaitsNorHolds = Answer.newBuilder()
                .setAwaitedLock(AwaitedLock.getDefaultInstance())
                .build();
        // Both responses are queued before the loop handles the loss.
        session.engine().loop().execute(() -> {
            server.answer(3, Result.newBuilder().setError(Error.newBuilder().setCode(Error.Code.SESSION_EXPIRED)));
            sent.get(2).complete(new ClientResponse.Answer(4, neitherWaitsNorHolds.toByteArray()));
        });
        assertThat(noticing).isCompletedExceptionally();
        server.answer(
                4,
                Result.newBuilder().setSessionOpened(SessionOpened.newBuilder().setSession(1_000)));
        assertThat(session.id()).isEqualTo(1_000);
        runtime.advance(0, TimeUnit.MILLISECONDS);

        int again = 5;
        assertThat(sent).as("one more request for the lock").hasSize(again + 1);
        server.answer(
                again,
                Result.newBuilder().setLockGranted(LockGranted.newBuilder().setToken(9)));
        assertThat(lock)
                .isCompletedWithValueMatching(grant -> grant.orElseThrow().token() == 9);
    }

    @Test
    void thousandsOfWaitingAcquisitionsContinueInTheNextSession() {
        List<CompletableFuture<Optional<LockGrant>>> acquisitions = new ArrayList<>();
        for (int i = 0; i < 9_000; i++) {
            acquisitions.add(session.locks()
                    .acquireAsync(LockRequest.exclusive("lock", TTL).waiting(TTL.multipliedBy(6))));
        }
        assertThat(sent).hasSize(1 + MAX_UNDER_WAY);
        runtime.advance(TTL.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(session.state()).isEqualTo(SessionState.LOST);
        assertThat(acquisitions).noneMatch(CompletableFuture::isDone);
        server.answer(
                1 + MAX_UNDER_WAY,
                Result.newBuilder().setSessionOpened(SessionOpened.newBuilder().setSession(1_000)));
        assertThat(session.id()).isEqualTo(1_000);
        assertThat(sent).hasSize(1 + MAX_UNDER_WAY + 1 + MAX_UNDER_WAY);

        session.detach();
        for (CompletableFuture<Optional<LockGrant>> acquisition : acquisitions) {
            assertThatThrownBy(acquisition::join).hasMessageContaining("closed");
        }
    }
}
