package io.balsa.raft.internal.state.hosted;

import java.io.IOException;
import java.io.OutputStream;

/** What a node offers to one snapshot of an application's state. */
public interface SnapshotTarget {
    /** Opens the snapshot in the node's storage during the cut. {@code writeTo} later gets the same stream, and continues it. */
    OutputStream output() throws IOException;

    /** Whether the node stops, or the snapshot is cancelled. */
    boolean isUnwanted();

    /**
     * Runs an action while no entry is applied and no read runs, and waits for it. Only for {@code writeTo}. An
     * unchecked exception halts the node.
     *
     * @throws IOException if the action throws it, or the snapshot is cancelled
     */
    void runBetweenEntries(Action action) throws IOException;

    /** Work that needs the state to itself. */
    interface Action {
        void run() throws IOException;
    }
}
