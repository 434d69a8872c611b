package io.balsa.cap.internal.gossip;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Runs code of the application that waits for answers, away from the driver's thread. Usually one thread runs all that came together, which
 * is quicker than a task for each. If a callback blocks, the next call of {@link #run} gives the rest to another thread.
 */
public final class Callbacks implements AutoCloseable {
    private static final Log LOG = Log.of(Callbacks.class);

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final ApplicationThreads threads;

    public Callbacks(String name) {
        threads = new ApplicationThreads(name + "-callback");
    }

    /** Takes a callback for the next {@link #run}. */
    public void add(Runnable callback) {
        waiting.add(callback);
    }

    /** Whether {@link #run} is to be called again soon. */
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Lets another thread run what waits. */
    public void run() {
        if (isWaiting()) {
            threads.execute(this::runWaiting);
        }
    }

    private void runWaiting() {
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                next.run();
            } catch (RuntimeException e) {
                LOG.warn("a callback of the application failed", e);
            }
        }
    }

    /** Lets the last callbacks run, and ends. */
    @Override
    public void close() {
        run();
        threads.close();
    }
}
