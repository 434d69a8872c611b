package io.balsa.raft.internal.group.reads;

import static io.balsa.raft.port.ReadConsistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReadBatchTest {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The executor's error stands for a heap that is too full to create the task. */
    @Test
    void aResultThatCannotBeHandedToTheExecutorStillCompletesItsRead() {
        AtomicBoolean fails = new AtomicBoolean();
        try (RaftClient client = new RaftClientBuilder()
                .service("a", request -> new CompletableFuture<>())
                .timer(new FakeTimer())
                .executor(task -> {
                    if (fails.getAndSet(false)) {
                        throw new StackOverflowError();
                    }
                    task.run();
                })
                .build()) {
            List<FunctionBatch> sent = new ArrayList<>();
            FunctionReads<String> reads = new FunctionReads<>(
                    client,
                    (request, batch) -> {
                        sent.add(batch);
                        batch.open(minIndex -> true);
                        return new CompletableFuture<>();
                    },
                    () -> "state",
                    Optional.empty(),
                    Optional.empty(),
                    100);
            CompletableFuture<String> first = reads.read(LOCAL, 0, TIMEOUT_NANOS, state -> state);
            CompletableFuture<String> last = reads.read(LOCAL, 0, TIMEOUT_NANOS, state -> state);
            sent.get(0).seal();
            fails.set(true);

            sent.get(0).runNext();

            assertThat(first).isCompletedWithValue("state");
            assertThat(last).isNotDone();
        }
    }
}
