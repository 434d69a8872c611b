package io.balsa.raft.internal.platform.pools;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps the tasks for which an application's executor can't start a thread, and offers them again in their order. That
 * happens on a thread of its own, since the executor is application code, and may block. Thread-safe.
 */
public final class RetryingExecutor implements Executor {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Executor target;

    /** A task stays here until the target has taken it, so that later ones queue behind it. */
    private final Queue<Once> backlog = new ConcurrentLinkedQueue<>();

    /** Whether a thread offers the backlog, or is about to. Guarded by this. */
    private boolean isRetrying;

    public RetryingExecutor(Executor target) {
        this.target = Objects.requireNonNull(target, "executor");
    }

    @Override
    public void execute(Runnable task) {
        Once once = new Once(task);
        if (!backlog.isEmpty() || !offer(once)) {
            keep(once);
        }
    }

    /** Returns false if the target has no thread. */
    private boolean offer(Once task) {
        try {
            target.execute(task);
            return true;
        } catch (OutOfMemoryError | InternalError noThread) {
            if (task.get()) {
                // The task itself has failed, on this thread.
                throw noThread;
            }
            return false;
        }
    }

    private synchronized void keep(Once task) {
        if (!isRetrying) {
            ThreadShortage.startThread("balsa-backlog", this::offerBacklog);
            isRetrying = true;
        }
        backlog.add(task);
    }

    private void offerBacklog() {
        for (Once task = next(); task != null; task = next()) {
            try {
                deliver(task);
            } catch (RuntimeException | Error failure) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            }
            backlog.remove();
        }
    }

    private void deliver(Once task) {
        try {
            while (!offer(task)) {
                // An earlier task may have left an interrupt, which would end the wait at once.
                boolean unused = Thread.interrupted();
                LockSupport.parkNanos(RETRY_NANOS);
            }
        } catch (RuntimeException rejected) {
            if (task.get()) {
                throw rejected;
            }
            // Its submitter can no longer be told, and a future may wait for it.
            task.run();
        }
    }

    private synchronized Once next() {
        isRetrying = !backlog.isEmpty();
        return backlog.peek();
    }

    @Override
    public String toString() {
        return target.toString();
    }

    /** True once the task has begun. An executor that throws may have queued it all the same. */
    private static final class Once extends AtomicBoolean implements Runnable {
        private final Runnable task;

        Once(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!getAndSet(true)) {
                task.run();
            }
        }
    }
}
