package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SessionOpened;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Opening a session at a slow cluster. Everything runs on the thread of the test. */
class SessionOpenerTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualTimer runtime = new ManualTimer();
    private final ManualServer server = new ManualServer(new ManualTimer());
    private final List<CompletableFuture<ClientResponse>> sent = server.sent();

    @AutoClose
    private final RaftClient client = server.client();

    private CompletableFuture<ClientSession> open() {
        SessionOptions options = SessionOptions.builder()
                .ttl(TTL)
                .requestTimeout(TTL.multipliedBy(6))
                .keepAlive(false)
                .build();
        return ClientSession.openAsync(client, () -> {}, options, runtime);
    }

    private void answer(int index) {
        server.answer(
                index,
                Result.newBuilder().setSessionOpened(SessionOpened.newBuilder().setSession(7)));
    }

    /** For example if the other nodes of the cluster start later. */
    @Test
    void aSessionLivesAfterAnAnswerThatTookLongerThanItsTtl() {
        CompletableFuture<ClientSession> opening = open();
        runtime.advance(25, TimeUnit.SECONDS);
        answer(0);
        assertThat(opening).as("its time to live may be over").isNotDone();

        runtime.advance(1, TimeUnit.SECONDS);
        answer(1);
        ClientSession session = opening.join();
        assertThat(session.id()).isEqualTo(7);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(session.remaining()).isBetween(TTL.minusMillis(1_200), TTL.minusMillis(1_000));
        session.detach();
    }

    @Test
    void aSessionLivesAfterAnAnswerInTheLastMoment() {
        CompletableFuture<ClientSession> opening = open();
        runtime.advance(TTL.toSeconds() * 6, TimeUnit.SECONDS);
        answer(0);
        assertThat(opening).as("its time to live is over").isNotDone();

        runtime.advance(1, TimeUnit.SECONDS);
        answer(1);
        assertThat(opening.join().state()).isEqualTo(SessionState.CONNECTED);
        opening.join().detach();
    }

    @Test
    void aSessionWithAFastAnswerIsRequestedOnce() {
        CompletableFuture<ClientSession> opening = open();
        runtime.advance(3, TimeUnit.SECONDS);
        answer(0);
        assertThat(opening).isCompleted();
        assertThat(sent).hasSize(1);
        opening.join().detach();
    }

    @Test
    void openingEndsAlsoIfEveryAnswerTakesTooLong() {
        CompletableFuture<ClientSession> opening = open();
        for (int i = 0; i < 5; i++) {
            runtime.advance(5, TimeUnit.SECONDS);
            answer(i);
        }
        assertThat(opening).isCompleted();
        assertThat(opening.join().state()).isEqualTo(SessionState.CONNECTED);
        opening.join().detach();
    }
}
