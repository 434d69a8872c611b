package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The executor runs nothing, as if its only thread hung in a step. */
class WorkersTest {
    private final SagaTimer timer = new SagaTimer(ClientMachine.here());
    private final Workers workers = new Workers(task -> {}, timer, 4, Duration.ofHours(1), () -> {});

    @AfterEach
    void stopTheTimer() {
        timer.close();
    }

    @Test
    void aSpareThreadThatDiesIsReplaced() {
        workers.begin("hangs").interrupt();
        assertThat(Thread.interrupted()).isTrue();
        CompletableFuture<Void> next = new CompletableFuture<>();

        workers.execute(() -> {
            throw new LinkageError("thrown by the test");
        });
        workers.execute(() -> next.complete(null));

        assertThat(next).succeedsWithin(TestTimeouts.DEFAULT);
    }
}
