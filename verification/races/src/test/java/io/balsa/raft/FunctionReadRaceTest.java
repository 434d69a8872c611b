package io.balsa.raft;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** {@link FunctionReads} runs a function for an attempt that the client has given up, while the response to another attempt completes the read. */
class FunctionReadRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        FunctionReads<String> reads = new FunctionReads<>(() -> "state");
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<byte[]> query = new AtomicReference<>();
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        CompletableFuture<String> result = reads.read(
                state -> {
                    if (runs.getAndIncrement() == 0) {
                        throw new IllegalStateException("not yet");
                    }
                    return state;
                },
                Long.MAX_VALUE,
                asked -> {
                    query.set(asked);
                    return response;
                });
        reads.run(query.get());

        threads.execute(() -> reads.run(query.get()));
        threads.execute(() -> response.complete(new byte[0]));
        threads.join();

        check(
                result.isCompletedExceptionally() || "state".equals(result.getNow(null)),
                "A read has the outcome of one run of its function.");
        int before = runs.get();
        reads.run(query.get());
        check(runs.get() == before, "The function of a completed read does not run again.");
    }
}
