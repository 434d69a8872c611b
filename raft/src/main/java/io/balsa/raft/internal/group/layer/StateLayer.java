package io.balsa.raft.internal.group.layer;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Encodes the commands and snapshots of one replica for its application. It takes the place of the application's
 * supplier of states, so every way to start a group accepts it. Functions of that group then read {@link
 * LayeredState#value}. Its {@link #failure} is a warning in the member's health. Thread-safe.
 */
public interface StateLayer extends Supplier<ReplicatedState>, FallibleTask, AutoCloseable {
    @Override
    LayeredState get();

    /** Only members with the same version compare their digests. It grows whenever the digest of a state changes. */
    int digestVersion();

    /** Called once the node runs, and before any command reaches {@link #validate}. */
    void begin(LayerMember member);

    /**
     * Rejects a command with a {@link StateLayerException}. It may run application code, on several threads at once.
     */
    void validate(byte[] command);

    /**
     * Called for each valid command, just before the node gets it. Later commands wait while this method blocks.
     *
     * @param command returns a copy of the command, or null for one of Balsa's own
     * @return the response if the node must not get the command
     */
    Optional<ClientResponse> admit(Supplier<byte[]> command);

    /** Whether {@link #admit} would pass any command now. Does not block. */
    boolean admitsAll();

    /** Called before the node closes. It ends a wait in {@link #admit}. */
    @Override
    void close();
}
