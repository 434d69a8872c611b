package io.balsa.raft.client;

import java.util.concurrent.Executor;

/**
 * Decides which calls of a client are traced.
 *
 * <p>Only Balsa's {@code SessionTracing} makes spans. To trace fewer calls than it does, wrap it: decide in {@link
 * #isWanted}, and return the result of its {@link #here}. An implementation that does not wrap it traces nothing.
 *
 * <p>Both methods run on the caller's thread, and may run again on the session's thread. So decide by OpenTelemetry's
 * {@code Context} or by global state, and not by a {@code ThreadLocal} of your own.
 */
public interface CallTracing {
    /** Traces no calls. */
    CallTracing NONE = new CallTracing() {
        @Override
        public boolean isWanted() {
            return false;
        }
    };

    /** Whether the next call of this thread shall be traced. Called for each call, so it must be quick. */
    boolean isWanted();

    /**
     * Remembers the span of this thread, to which its requests belong, also if another thread sends them later.
     *
     * @return runs a task on the calling thread, so that its requests belong to the remembered span
     */
    default Executor here() {
        return Runnable::run;
    }
}
