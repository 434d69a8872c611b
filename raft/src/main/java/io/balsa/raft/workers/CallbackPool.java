package io.balsa.raft.workers;

import io.balsa.raft.pools.ThreadShortage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicInteger;

/** The JDK's pool that adds a thread for each one that waits for a future, made to survive a start that fails. */
final class CallbackPool extends ForkJoinPool {
    /** @param owner a part of the threads' names */
    CallbackPool(String owner, int parallelism) {
        super(parallelism, threadsOf(owner), null, true);
    }

    private static ForkJoinWorkerThreadFactory threadsOf(String owner) {
        AtomicInteger number = new AtomicInteger();
        return pool -> {
            // Outside of execute, the error of a start would reach application code that waits for a future.
            if (!Thread.holdsLock(pool) && !ThreadShortage.canStartThread()) {
                return null;
            }
            ForkJoinWorkerThread thread = defaultForkJoinWorkerThreadFactory.newThread(pool);
            thread.setName("balsa-callbacks-" + owner + "-" + number.getAndIncrement());
            return thread;
        };
    }

    /** Keeps no task for which it throws. The pool would take it for a sign that a thread is on its way. */
    @Override
    public synchronized void execute(Runnable work) {
        ForkJoinTask<?> task = ForkJoinTask.adapt(() -> runAndReport(work));
        try {
            execute(task);
        } catch (OutOfMemoryError | InternalError noThread) {
            if (!task.tryUnfork()) {
                ForkJoinTask<?> unused = pollSubmission();
            }
            throw noThread;
        }
    }

    private static void runAndReport(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error failure) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        }
    }
}
