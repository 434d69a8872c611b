package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.engine.MemberChanges;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Changes that wait for their next attempt when the node ends. */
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
    private final RaftClient client = RaftClient.builder()
            .service(
                    "n1:7101",
                    request -> CompletableFuture.completedFuture(new ClientResponse.Refused(true, "planted")))
            .executor(callbacks::add)
            .timer(timer)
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
