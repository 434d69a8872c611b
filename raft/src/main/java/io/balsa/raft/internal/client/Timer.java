package io.balsa.raft.internal.client;

/** The time of a client, and tasks to run later. Thread-safe. */
public interface Timer extends AutoCloseable {
    /** The monotonic time in nanoseconds. */
    long nanoTime();

    /**
     * Runs a task once after a delay, on the timer's thread. The task must not block.
     *
     * @return cancels the task if it has not run yet
     */
    Runnable schedule(long delayNanos, Runnable task);

    /**
     * This timer for one of several users, such as several clients. Closing the returned timer does nothing, and the owner closes
     * this one after all of them.
     */
    default Timer shared() {
        return new SharedTimer(this);
    }

    /** Cancels all tasks and ends the thread. */
    @Override
    void close();
}
