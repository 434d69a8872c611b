package io.balsa.raft.internal.group.workers;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicInteger;

/** The JDK's pool that adds a thread for each one that waits for a future, made to survive a start that fails. */
final class CallbackPool implements Executor {
    private final String owner;
    private final int parallelism;
    private final AtomicInteger number = new AtomicInteger();
    private final Pool pool;

    /** @param owner a part of the threads' names */
    CallbackPool(String owner, int parallelism) {
        this.owner = owner;
        this.parallelism = parallelism;
        this.pool = new Pool();
    }

    @Override
    public synchronized void execute(Runnable work) {
        pool.executeOrForget(ForkJoinTask.adapt(() -> runAndReport(work)));
    }

    /** Rejects further tasks. The threads exit after those that they have. */
    synchronized void shutdown() {
        pool.shutdown();
    }

    private ForkJoinWorkerThread newThread(ForkJoinPool of) {
        // Outside of execute, the error of a start would reach application code that waits for a future.
        if (!Thread.holdsLock(this) && !ThreadShortage.canStartThread()) {
            return null;
        }
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(of);
        thread.setName("balsa-callbacks-" + owner + "-" + number.getAndIncrement());
        return thread;
    }

    private static void runAndReport(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error failure) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        }
    }

    private final class Pool extends ForkJoinPool {
        Pool() {
            super(CallbackPool.this.parallelism, CallbackPool.this::newThread, null, true);
        }

        /** Keeps no task for which it throws. The pool would take it for a sign that a thread is on its way. */
        void executeOrForget(ForkJoinTask<?> task) {
            try {
                execute(task);
            } catch (OutOfMemoryError | InternalError noThread) {
                if (!task.tryUnfork()) {
                    ForkJoinTask<?> unused = pollSubmission();
                }
                throw noThread;
            }
        }
    }
}
