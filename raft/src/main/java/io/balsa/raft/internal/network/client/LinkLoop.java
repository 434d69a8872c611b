package io.balsa.raft.internal.network.client;

/** The thread and the time of a {@link ServerLink}: an event loop, or a simulated one. */
public interface LinkLoop {
    /** The monotonic time. */
    long nanoTime();

    /**
     * Runs a task on the loop, after the current one. Called on any thread.
     *
     * @return false if the loop has stopped
     */
    boolean execute(Runnable task);

    /**
     * Runs a task on the loop after a delay. Called on the loop.
     *
     * @return cancels the task
     */
    Runnable schedule(long delayNanos, Runnable task);
}
