package io.balsa.cap;

import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.Set;

/** What a {@link CapManager} needs of its node. Thread-safe. */
public interface CapNode {
    /** The name of the node. */
    NodeId id();

    /** The voting members of the cluster, this node among them if it is one. */
    Collection<NodeId> members();

    /** Sends a message to another node's {@link CapManager#receive}, or drops it. Never blocks. */
    void send(NodeId member, byte[] message);

    /**
     * Whether this node has a connection to another. It decides as long as that one has sent no message: it may run a version or a
     * configuration without a {@link CapManager}.
     */
    boolean isConnected(NodeId member);

    /** How many other members without a vote this node has a connection to. They count for {@code min_available_nodes}. Never blocks. */
    default int connectedWorkers() {
        return 0;
    }

    /** The members that Raft's leader is in contact with, including itself; empty unless this node reaches a leader. Never blocks. */
    default Set<NodeId> confirmedMembers() {
        return Set.of();
    }

    /** Begins to take over what the leader has committed. Called when a recovery begins. Never blocks. */
    default void catchUpWithLog() {}

    /**
     * Whether this node has heard from a leader since {@link #catchUpWithLog}, and has applied all that was committed until then. Asked for
     * again and again during recovery. Never blocks.
     */
    boolean isLogCaughtUp();

    /** Whether the maps of this node are equal to those of all members. A node without maps says yes. */
    default boolean areMapsEqual() {
        return true;
    }

    /**
     * The same without the members to which this node has no line. They may be down for long, and are not waited for.
     *
     * @param apart the voting members that this node can't exchange messages with, or only through others
     */
    default boolean areMapsEqual(Set<NodeId> apart) {
        return areMapsEqual();
    }

    /** Has the maps exchange soon what they lack. */
    default void synchronizeMaps() {}

    /** Has the maps fetch all that another node has. */
    default void transferMaps() {}
}
