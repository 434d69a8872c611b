package io.balsa.raft.internal.client;

import io.balsa.raft.internal.port.RequestTrace;
import java.util.Optional;

/** The span of one call of a client, with all its attempts. Its methods are called on threads of the client, so they must not block. */
public interface CallTrace extends RequestTrace {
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
