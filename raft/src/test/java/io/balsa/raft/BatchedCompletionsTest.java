package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.connection.NetworkThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BatchedCompletionsTest {
    @Test
    void everyLoopOfAHostHoldsItsCompletionsUntilItsTurnIsOver() throws Exception {
        try (NetworkThreads threads = NetworkThreads.create("test", 4)) {
            Executor answers = RaftGroups.builder("n1").description().answers(threads, action -> {}, Runnable::run);
            for (int group = 0; group < 4; group++) {
                CompletableFuture<String> first = new CompletableFuture<>();
                CompletableFuture<Boolean> completed = new CompletableFuture<>();
                threads.taskLoop().execute(() -> {
                    answers.execute(() -> completed.complete(first.complete("completion")));
                    first.complete("turn");
                });

                GroupFixture.get(completed);
                assertThat(first).isCompletedWithValue("turn");
            }
        }
    }
}
