package io.balsa.races;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** The threads of one run of a scenario. As an executor it is the worst pool: each task gets a thread, which may begin at any time. */
public final class Threads implements Executor {
    /**
     * Lincheck switches threads only at objects that it has seen being shared, and it does not look into the task of a
     * new thread. A write to this field shows it that the task, and all that it refers to, is shared.
     */
    @SuppressWarnings("UnusedVariable")
    private static Runnable shared;

    private final boolean isParallel;
    private final Queue<Thread> unfinished = new ConcurrentLinkedQueue<>();
    private volatile Throwable failure;

    /** @param isParallel if false, each thread finishes before the next one starts */
    Threads(boolean isParallel) {
        this.isParallel = isParallel;
    }

    @Override
    public void execute(Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError thrown) {
                failure = thrown;
            }
        };
        share(guarded);
        Thread thread = new Thread(guarded);
        unfinished.add(thread);
        if (isParallel) {
            thread.start();
        }
    }

    private static void share(Runnable task) {
        shared = task;
    }

    /** Waits for all threads, also for those that they start, and fails if one of them has. */
    public void join() {
        for (Thread thread = unfinished.poll(); thread != null; thread = unfinished.poll()) {
            if (!isParallel) {
                thread.start();
            }
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        if (failure != null) {
            throw new AssertionError(
                    failure instanceof AssertionError ? failure.getMessage() : "No thread throws.", failure);
        }
    }
}
