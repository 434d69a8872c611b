package io.balsa.lock;

import io.balsa.raft.port.Clock;
import java.util.concurrent.Executor;

/** The clock, timer and executors of leases. Tests replace it. */
interface LeaseTimer extends Clock {
    /**
     * Runs a short task later. Time that the machine was suspended counts.
     *
     * @return cancels the task
     */
    Runnable schedule(long delayNanos, Runnable task);

    /** The executor for listeners. */
    Executor listeners();

    /**
     * The executor that completes futures of the application. Continuations may block there, for example to wait for other locks.
     */
    Executor callers();

    /** Stops the timer. Threads end as soon as they are idle. */
    default void close() {}
}
