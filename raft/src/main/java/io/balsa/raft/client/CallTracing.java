package io.balsa.raft.client;

import io.balsa.raft.internal.client.CallTrace;
import io.balsa.raft.internal.port.ClientRequest;
import java.util.concurrent.Executor;

/**
 * Decides which calls of a client are traced. Called on the threads of the callers.
 *
 * @hidden It stays in this package, since compiled callers of {@code SessionOptions.Builder.tracing} name it.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
public interface CallTracing {
    /** Traces no calls. */
    CallTracing NONE = new CallTracing() {
        @Override
        public boolean isWanted() {
            return false;
        }

        @Override
        public CallTrace begin(ClientRequest request) {
            throw new IllegalStateException("no call is traced");
        }
    };

    /** Whether the next call of this thread shall be traced. Called for each call, so it must be quick. */
    boolean isWanted();

    /** Begins the span of a call. */
    CallTrace begin(ClientRequest request);

    /**
     * Remembers the span of this thread, for requests that another thread sends later.
     *
     * @return runs a task on the calling thread, so that its requests belong to the remembered span
     */
    default Executor here() {
        return Runnable::run;
    }
}
