package io.balsa.raft.internal.port;

/**
 * What a leader's queue must know of a command, so that sessions take turns and keep their order. Internal.
 *
 * @param isOpen whether it only opens a session; then it never waits
 * @param session commands with the same value share a turn, and keep their order
 * @param sequence its number in the session, which a retry repeats; 0 if it has none
 * @param after the number of the command that it must follow; 0 for none
 * @param user whose command it is, as a server has noted; empty without users
 */
public record CommandEnvelope(boolean isOpen, long session, long sequence, long after, String user) {
    /** Of a command without a user. */
    public CommandEnvelope(boolean isOpen, long session, long sequence, long after) {
        this(isOpen, session, sequence, after, "");
    }
}
