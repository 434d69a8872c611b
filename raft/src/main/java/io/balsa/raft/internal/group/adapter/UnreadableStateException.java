package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.ReplicatedState;

/** {@link ReplicatedState#readState} has failed on a snapshot whose bytes are intact. */
public final class UnreadableStateException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnreadableStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
