package io.balsa.statemachine.session;

import io.balsa.raft.port.Clock;
import java.util.concurrent.Executor;

/**
 * The clock, the threads and the random numbers of one session. A simulator provides its own. Thread-safe.
 */
public interface SessionRuntime extends Clock {
    /**
     * Runs a short task of the session after a delay, unless the session ends before.
     *
     * @return cancels the task, if it has not run
     */
    Runnable schedule(long delayNanos, Runnable task);

    /**
     * Not used: a session runs on the loop of its client.
     */
    default Executor loop() {
        return Runnable::run;
    }

    /** Not used; see {@link #loop}. */
    default Executor busyLoop() {
        return loop();
    }

    /** Completes the futures of callers, one after the other while their continuations do not block. After the end of the session it runs them on the calling thread. */
    Executor callbacks();

    /**
     * Completes the futures of {@link Session#directLocks}. By default the same as {@link #callbacks}.
     */
    default Executor direct() {
        return callbacks();
    }

    /**
     * Passes the tasks of one network read to another executor together; see {@link Session#gathering}.
     */
    default Executor gathering(Executor target) {
        return target;
    }

    /** Calls the listeners of the session, one after the other while they do not block. */
    Executor events();

    /** Creates the executor that calls the listener of one watch, which may block. */
    WatchExecutor watchExecutor(String name);

    /** Random bytes that are unique to this session. */
    byte[] nonce(int bytes);

    /**
     * Called once when the session begins, after {@link #nonce} and {@link #nanoTime}, and before all other methods.
     *
     * @param session the id of the session; 0 if it opens in the background
     */
    void begin(long session);

    /** Ends the timer at once. The other threads end after their queued tasks. */
    void end();

    /** Waits a short time until the threads have ended. Does nothing on one of these threads. */
    void awaitEnd() throws InterruptedException;

    /** Runs tasks one after the other until it is closed. */
    interface WatchExecutor extends Executor, AutoCloseable {
        /** Accepts no more tasks. Queued tasks may still run. */
        @Override
        void close();
    }
}
