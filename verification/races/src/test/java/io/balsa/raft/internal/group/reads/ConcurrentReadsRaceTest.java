package io.balsa.raft.internal.group.reads;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.races.Timers;
import io.balsa.raft.client.NotAppliedException;

/** A read is handed to a pool whose threads hang, while its group closes. */
class ConcurrentReadsRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        ConcurrentReads<String> reads = new ConcurrentReads<>(
                task -> {},
                action -> {
                    action.accept("state");
                    return true;
                },
                Runnable::run,
                new Timers(task -> {}),
                1);
        FunctionRead<String, String> read = new FunctionRead<>(state -> state);
        threads.execute(() -> reads.runForConnection(read, Long.MAX_VALUE / 4, 0));
        threads.execute(reads::close);
        threads.join();

        Object outcome = read.result()
                .handle((value, failure) -> failure == null ? value : failure)
                .getNow("pending");
        check(outcome instanceof NotAppliedException, "A read is served, or fails as not applied.");
    }
}
