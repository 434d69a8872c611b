package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.statemachine.session.SessionRuntime;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the tasks of one watch in their order, on a pool that all watches share. An idle lane has no thread, and the pool replaces a thread that a
 * listener blocks. Thread-safe.
 */
final class Lane implements SessionRuntime.WatchExecutor {
    private static final ApplicationThreads POOL = new ApplicationThreads("balsa-watches");

    /** After these, other lanes get their turn. */
    private static final int MAX_TASKS_PER_TURN = 4;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Includes the running task. */
    private final AtomicInteger unfinished = new AtomicInteger();

    private final Runnable turn = this::turn;

    private volatile boolean isClosed;

    @Override
    public void execute(Runnable task) {
        if (!isClosed) {
            tasks.add(task);
            if (unfinished.getAndIncrement() == 0) {
                POOL.execute(turn);
            }
        }
    }

    private void turn() {
        boolean hasMore = true;
        try {
            for (int i = 0; hasMore && i < MAX_TASKS_PER_TURN; i++) {
                try {
                    tasks.remove().run();
                } finally {
                    // A listener's interrupt must not reach the next call.
                    boolean unused = Thread.interrupted();
                    hasMore = unfinished.decrementAndGet() > 0;
                }
            }
        } finally {
            if (hasMore) {
                POOL.execute(turn);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
