package io.balsa.raft.internal.port;

import io.balsa.raft.core.NodeId;

/**
 * The trace of a command that a leader works on. The node calls these methods when the command has come so far. It calls them on its own
 * threads, so they must neither block nor fail.
 */
public interface CommandTrace extends RequestTrace {
    /** The command is an entry of the leader's log, which is not durable yet. */
    void appended(long index);

    /** The leader has the entry on its disk. */
    void durableOnLeader();

    /** A follower has the entry on its disk. Not called for followers that are slower than the majority. */
    void durableOn(NodeId follower);

    /** A majority has the entry on disk. */
    void committed();

    /** The state machine has returned the result. */
    void applied();
}
