package io.balsa.raft.internal.state.hosted;

import java.io.IOException;
import java.io.InputStream;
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

    /**
     * Sets what the writer runs after {@code writeTo}. If that throws, the snapshot is dropped. Commands don't wait for
     * it, even if the log is full.
     */
    void checkBeforePublishing(Action check);

    /** Reads all that was written. Only for that check. */
    InputStream readBack() throws IOException;

    /** Whether the node closes, so that this snapshot deletes no log. It never becomes false again. */
    boolean isLast();

    /** Work on a snapshot. */
    interface Action {
        void run() throws IOException;
    }
}
