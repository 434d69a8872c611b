package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.MemberChanges;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes that wait for their next attempt when the node ends, or their timeout expires. */
class MemberChangesTest {
    /** A timer whose time stands still, so that no task is ever due. */
    private static final class StoppedTimer implements Timer {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return () -> {};
        }

        @Override
        public void close() {}
    }

    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private final StoppedTimer timer = new StoppedTimer();
    private final RaftClient client = new RaftClientBuilder()
            .service(
                    "n1:7101",
                    request -> CompletableFuture.completedFuture(new ClientResponse.Refused(true, "planted")))
            .timer(timer)
            .executor(callbacks::add)
            .build();
    private final MemberChanges changes = new MemberChanges(client, "n1:7101", timer);

    private void runCallbacks() {
        while (!callbacks.isEmpty()) {
            callbacks.poll().run();
        }
    }

    @Test
    void aChangeWhoseRefusalArrivesAfterTheEndFails() {
        CompletableFuture<Void> change =
                changes.change(new MembershipChange.Promote(NodeId.of("n2")), Duration.ofSeconds(10));
        assertThat(callbacks).isNotEmpty();
        changes.end();
        runCallbacks();
        assertFailed(change);
    }

    @Test
    void aChangeThatWaitsForItsNextAttemptFailsWhenTheNodeEnds() {
        CompletableFuture<Void> change =
                changes.change(new MembershipChange.Promote(NodeId.of("n2")), Duration.ofSeconds(10));
        runCallbacks();
        assertThat(change).isNotDone();
        changes.end();
        assertFailed(change);
    }

    /** @param responseMillis the time that the leader takes for each rejection */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 83, 249, 1_000})
    void aChangeThatIsRejectedUntilTheTimeoutFailsWithTheLeadersReason(int responseMillis) {
        for (int timeoutMillis = 10_000; timeoutMillis < 10_260; timeoutMillis += 13) {
            FakeTimer time = new FakeTimer();
            CompletableFuture<Void> change = promote(time, responseMillis, Integer.MAX_VALUE, timeoutMillis);
            time.advance(8_000);
            assertThat(change).isNotDone();
            time.advance(timeoutMillis - 8_000);
            assertFailed(change);
        }
    }

    @Test
    void aRetryWithoutAResponseNamesTheRejectionBeforeIt() {
        FakeTimer time = new FakeTimer();
        CompletableFuture<Void> change = promote(time, 1, 1, 10_000);
        time.advance(11_000);
        assertThat(change)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OutcomeUnknownException.class)
                .withMessageContaining("before that, the change of members was refused: planted");
    }

    /** @param responses the number of rejections, after which the leader is silent */
    private static CompletableFuture<Void> promote(
            FakeTimer time, int responseMillis, int responses, int timeoutMillis) {
        AtomicInteger requests = new AtomicInteger();
        RaftClient slow = new RaftClientBuilder()
                .service("n1:7101", request -> {
                    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
                    if (requests.incrementAndGet() <= responses) {
                        time.schedule(
                                TimeUnit.MILLISECONDS.toNanos(responseMillis),
                                () -> response.complete(new ClientResponse.Refused(true, "planted")));
                    }
                    return response;
                })
                .timer(time)
                .executor(Runnable::run)
                .build();
        return new MemberChanges(slow, "n1:7101", time)
                .change(new MembershipChange.Promote(NodeId.of("n2")), Duration.ofMillis(timeoutMillis));
    }

    private static void assertFailed(CompletableFuture<Void> change) {
        assertThat(change)
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotAppliedException.class)
                .withMessageContaining("the change of members was refused: planted");
    }
}
