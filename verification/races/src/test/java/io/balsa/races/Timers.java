package io.balsa.races;

import io.balsa.raft.internal.client.Timer;
import java.util.concurrent.Executor;

/** A timer whose clock stands still, and whose tasks may run at any time, even if they were cancelled. */
public final class Timers implements Timer {
    private final Executor threads;

    public Timers(Executor threads) {
        this.threads = threads;
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        threads.execute(task);
        return () -> {};
    }

    @Override
    public void close() {}
}
