package io.balsa.raft.internal.port.transport;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.StorageException;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a node and its transport exchange what they know about the data directories of other servers. Only for transports
 * that can tell data directories apart. Thread-safe.
 */
public interface Identification {
    /** How far a server has come in joining its group. */
    enum Stage {
        /**
         * It waits for the other servers that found the group with it. It has promised nothing yet. So another data
         * directory may still take the place of one that the other servers have met under the same id.
         */
        FOUNDING,
        /** It waits to be added to an existing group, and has no data of the group yet. */
        JOINING,
        /** It takes part in the group. A server that does not announce a stage counts as a member. */
        MEMBER
    }

    /** Announces the stage of this server. It is in effect when the call returns. */
    void reached(Stage stage);

    /**
     * Whether a peer has responded to this server's bootstrap that the group exists, and that this server must join it. It is set before that peer's
     * {@link Transport.Receiver#onWelcome}, which is no consent then.
     */
    default boolean isAdded() {
        return false;
    }

    /**
     * The servers whose data directories this one has accepted, also in earlier runs. Empty if groups with other members share the
     * transport.
     */
    default Set<NodeId> accepted() {
        return Set.of();
    }

    /** Why this transport could never connect to an address; empty if its form is right. */
    default Optional<String> whyNoAddress(String address) {
        return Optional.empty();
    }

    /** Why there is no connection to a peer. Empty while there is a connection, and until the first attempt has ended. */
    Optional<Obstacle> obstacle(NodeId peer);

    /**
     * Refuses every data directory under a peer's id from now on, also after a restart.
     *
     * @throws StorageException if that can't be made durable
     */
    void giveUp(NodeId peer);
}
