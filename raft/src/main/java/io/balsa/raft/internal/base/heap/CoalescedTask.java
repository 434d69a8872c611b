package io.balsa.raft.internal.base.heap;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** A task that drains a queue, so one pending run serves all who schedule it. A full heap can't leave it pending forever. Thread-safe. */
public final class CoalescedTask {
    private final AtomicBoolean isPending = new AtomicBoolean();
    private final Executor executor;
    private final Runnable task;

    /** @param task must call {@link #rearm} before it reads its queue */
    public CoalescedTask(Executor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    /** Submits the task unless it is pending. Throws what the executor throws; the next call then tries again. */
    public void schedule() {
        if (!isPending.get() && isPending.compareAndSet(false, true)) {
            try {
                executor.execute(task);
            } catch (RuntimeException | Error notSubmitted) {
                rearm();
                throw notSubmitted;
            }
        }
    }

    /** Lets the next {@link #schedule} submit the task again. */
    public void rearm() {
        isPending.set(false);
    }
}
