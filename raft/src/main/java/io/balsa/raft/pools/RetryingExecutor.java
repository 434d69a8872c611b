package io.balsa.raft.pools;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the tasks for which an application's executor can't start a thread, and offers them again in their order.
 * Thread-safe.
 */
public final class RetryingExecutor implements Executor {
    private static final String FALLBACK_THREAD = "balsa-application";

    private final Executor target;

    /** A task stays here until the target has taken it, so that later ones queue behind it. */
    private final Queue<Once> backlog = new ConcurrentLinkedQueue<>();

    /** Whether {@link ThreadShortage} will offer the backlog. Guarded by this. */
    private boolean isRetrying;

    public RetryingExecutor(Executor target) {
        this.target = Objects.requireNonNull(target, "executor");
    }

    @Override
    public void execute(Runnable task) {
        Once once = new Once(task);
        if (backlog.isEmpty()) {
            try {
                target.execute(once);
                return;
            } catch (OutOfMemoryError | InternalError noThread) {
                if (once.get()) {
                    // The task itself has failed, on this thread.
                    throw noThread;
                }
            }
        }
        keep(once);
    }

    private synchronized void keep(Once task) {
        if (!isRetrying) {
            ThreadShortage.startLater(this::offerBacklog);
            isRetrying = true;
        }
        task.isKept = true;
        backlog.add(task);
    }

    private void offerBacklog() {
        for (Once task = next(); task != null; task = next()) {
            try {
                target.execute(task);
            } catch (RejectedExecutionException tooLate) {
                // Its submitter can no longer be told, and a future may wait for it.
                ThreadShortage.startThread(FALLBACK_THREAD, task);
            }
            backlog.remove();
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

        /** Only the standby thread acts on this, and it gets the task through the backlog. */
        private boolean isKept;

        Once(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (isKept && ThreadShortage.isStandby()) {
                // The executor runs tasks on its caller.
                ThreadShortage.startThread(FALLBACK_THREAD, this);
            } else if (!getAndSet(true)) {
                task.run();
            }
        }
    }
}
