package io.balsa.raft.internal.assembly;

/** A node does not start, since strangers could use it. The message has the settings that would let it start. */
public final class UnprotectedNodeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnprotectedNodeException(String message) {
        super(message);
    }
}
