package io.balsa.raft;

/** {@link ReplicatedState#readState} has failed on a snapshot whose bytes are intact. */
final class UnreadableStateException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnreadableStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
