package io.balsa.raft.internal.group.layer;

import io.balsa.raft.Queryable;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.port.Verifiable;
import java.io.IOException;
import java.io.OutputStream;

/** The state that a {@link StateLayer} wraps around the application's object. */
public interface LayeredState extends ReplicatedState, Queryable, Verifiable {
    /** The application's object, which its functions read and which messages name. */
    Object value();

    /** Writes what {@link #writeState} does, and returns the means to check those bytes. */
    WrittenSnapshot writeSnapshot(OutputStream output) throws IOException;

    /** Called after a snapshot was read into the live state, and never on a copy. It must not block. */
    void restored();
}
