package io.balsa.raft.internal.group.reads;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.races.Timers;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The applier runs the functions of a batch, while its alarm and the failure of its call pass on the reads. */
class ReadBatchRaceTest extends RaceTest {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    @Override
    protected void scenario(Threads threads) {
        Queue<Runnable> completions = new ArrayDeque<>();
        RaftClient client = new RaftClientBuilder()
                .service("a", request -> new CompletableFuture<>())
                .timer(new Timers(task -> {}))
                .executor(task -> {
                    synchronized (completions) {
                        completions.add(task);
                    }
                })
                .seed(1)
                .build();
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
                Optional.of(new Timers(threads)::schedule),
                100);
        CompletableFuture<String> first = reads.read(ReadConsistency.LINEARIZABLE, 0, TIMEOUT_NANOS, state -> state);
        CompletableFuture<String> last = reads.read(ReadConsistency.LINEARIZABLE, 0, TIMEOUT_NANOS, state -> state);
        FunctionBatch batch = sent.get(0);
        batch.seal();

        threads.execute(client::close);
        threads.execute(batch::runNext);
        threads.join();

        check(sent.size() == 1 && completions.size() == 2, "Each read of a batch completes once.");
        completions.forEach(Runnable::run);
        Object outcome = first.handle((value, failure) -> failure == null ? value : failure)
                .getNow("pending");
        check(
                last.isCompletedExceptionally() && (outcome.equals("state") || outcome instanceof NotAppliedException),
                "A read has the result of its function, or fails as not applied.");
    }
}
