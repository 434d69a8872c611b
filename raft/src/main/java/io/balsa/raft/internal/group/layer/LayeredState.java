package io.balsa.raft.internal.group.layer;

import io.balsa.raft.Queryable;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.port.Verifiable;

/** The state that a {@link StateLayer} wraps around the application's object. */
public interface LayeredState extends ReplicatedState, Queryable, Verifiable {
    /** The application's object, which its functions read and which messages name. */
    Object value();
}
