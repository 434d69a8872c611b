package io.balsa.raft.internal.port;

/** One thread that runs tasks one after another, such as the event loop of a network. Thread-safe. */
public interface TaskLoop {
    /**
     * Runs a task after all tasks that were submitted earlier. Never blocks.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the thread has ended or is about to end
     */
    void execute(Runnable task);

    /**
     * Runs a task after the tasks that are waiting now, just before the thread checks its connections again. Only for tasks
     * that run on this loop. Never blocks.
     */
    void beforeNextLook(Runnable task);

    /**
     * Runs a task after a delay, unless the thread ends earlier. Never blocks.
     *
     * @param delayNanos at least 0
     * @throws java.util.concurrent.RejectedExecutionException if the thread has ended or is about to end
     */
    void schedule(Runnable task, long delayNanos);

    /** Whether the caller runs on this thread. */
    boolean isCurrent();
}
