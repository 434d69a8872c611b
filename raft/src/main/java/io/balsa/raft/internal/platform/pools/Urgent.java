package io.balsa.raft.internal.platform.pools;

/**
 * Marks a task or a listener that stops work, such as the interrupt after a lost lock. It runs no application code and
 * does not wait, so the standby thread of {@link ThreadShortage} runs it if its own thread can't start.
 */
public interface Urgent {
    /** Marks a task. */
    static Runnable task(Runnable task) {
        return new UrgentTask(task);
    }

    /** Marks a task if the task or listener that it calls is marked. */
    static Runnable like(Object called, Runnable task) {
        return called instanceof Urgent ? task(task) : task;
    }
}
