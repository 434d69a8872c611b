package io.balsa.raft.internal.client;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RequestTrace;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The span of one call of a client, with all its attempts. Its methods are called on threads of the client, so they must not block. */
public interface CallTrace extends RequestTrace {
    /** The span of a caller, as {@code CallTracing.here} returns it if it can have spans of calls below it. */
    interface Parent extends Executor {
        /** Begins the span of a call. */
        CallTrace begin(ClientRequest request);
    }

    /** An attempt at this server begins. */
    void sentTo(String address);

    /** A server has refused the request, or could not be reached. The client may try another one. */
    void failedAt(String address, String reason);

    /**
     * The call has ended.
     *
     * @param failure its exception; empty if it succeeded
     */
    void ended(Optional<Throwable> failure);
}
