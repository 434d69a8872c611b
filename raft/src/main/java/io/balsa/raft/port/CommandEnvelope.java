package io.balsa.raft.port;

/** What a leader's queue must know of a command, so that sessions take turns and keep their order. Internal. */
public interface CommandEnvelope {
    /** Whether it only opens a session. Then it never waits. */
    boolean isOpen();

    /** Commands with the same value share a turn, and keep their order. */
    long session();

    /** Its number in the session, which a retry repeats; 0 if it has none. */
    long sequence();

    /** The number of the command that it must follow; 0 for none. */
    long after();
}
