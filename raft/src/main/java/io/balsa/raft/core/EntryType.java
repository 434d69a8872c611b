package io.balsa.raft.core;

/** The purpose of a log entry. */
public enum EntryType {
    /** Appended by a new leader, so that it can commit an entry of its own term (section 8 of the paper). */
    NO_OP,
    /** A client's command for the state machine. */
    COMMAND,
    /** Carries only its timestamp. It advances the replicated clock while a deadline is pending, and when it is due. */
    CLOCK,
    /** A {@link Configuration}. It is in effect as soon as it is in a server's log (section 6 of the paper). */
    CONFIGURATION
}
