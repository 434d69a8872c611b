package io.balsa.raft.internal.group.layer;

import io.balsa.raft.Queryable;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.port.Verifiable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** The state that a {@link StateLayer} wraps around the application's object. */
public interface LayeredState extends ReplicatedState, Queryable, Verifiable {
    /** The application's object, which its functions read and which messages name. */
    Object value();

    /**
     * Applies a command, whose bytes it neither keeps nor changes.
     *
     * @throws CommandThrewException if the member must undo it. Any other exception halts the member
     */
    Execution execute(byte[] command);

    @Override
    default byte[] apply(byte[] command) {
        return execute(command).response();
    }

    /** Takes the place of {@link #execute} for a command that has thrown, when the state is rebuilt. */
    void skip(byte[] command);

    /**
     * The checksums of the state's parts, by their names in messages. Members with the same {@link
     * StateLayer#digestVersion} must agree on each part that both list. It takes time in proportion to the state.
     *
     * @throws RuntimeException if the state holds something that no snapshot can have
     */
    Map<String, Long> checksums();

    /** Writes what {@link #writeState} does, and returns the means to check those bytes. */
    WrittenSnapshot writeSnapshot(OutputStream output) throws IOException;

    /** Called after a snapshot was read into the live state, and never on a copy. It must not block. */
    void restored();
}
