package io.balsa.raft.internal.state.hosted;

import java.io.IOException;

/** A state has written nothing, or only the empty state, so its snapshot must not take the place of the commands. */
public final class EmptySnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    public EmptySnapshotException() {
        super("the state has written no data");
    }
}
