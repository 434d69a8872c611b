package io.balsa.raft.internal.platform.threads;

/** The kinds of tasks, in the order in which a thread gives them turns. They differ in what they wait for. */
public enum TaskKind {
    /**
     * Runs the Raft core. A delay here can cost the leadership. It blocks only to save a vote. Log writers that leave the sync to
     * another task are of this kind too.
     */
    DRIVER,

    /** Runs the state machine. Some commands take long, and so does restoring a snapshot. */
    APPLY,

    /** Writes the log and waits for the disk. Every command waits for it. */
    LOG,

    /** Reads and writes whole snapshots, which may take minutes. No command waits for it. */
    BULK
}
