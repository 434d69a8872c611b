package io.balsa.cap;

import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.manager.WatchedNode;
import io.balsa.raft.core.NodeId;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** A {@link CoordinationNode}, perhaps with replicated maps, as a {@link CapManager} sees it. */
public final class EmbeddedCapNode implements CapNode {
    private final WatchedNode watched;

    /**
     * A node whose managers speak over connections of the application; {@link #watch} uses those of the nodes.
     *
     * @param link sends a message to another node, or drops it; never blocks
     * @param maps of this node, such as {@code EventualMaps.node()}
     */
    public EmbeddedCapNode(CoordinationNode node, BiConsumer<NodeId, byte[]> link, Optional<GossipNode> maps) {
        watched = new WatchedNode(node, link, maps);
    }

    /**
     * Begins to watch over a node, with messages over the connections that the members have for Raft.
     *
     * @param maps of this node, such as {@code CapMaps.of(node, options).node()}: a recovery waits until they agree with those of all
     *     connected nodes
     * @throws IllegalArgumentException if the cluster has fewer nodes than there shall be copies, and has never removed one
     * @throws IllegalStateException if the node has a manager already
     */
    public static CapManager watch(CoordinationNode node, CapOptions options, Optional<GossipNode> maps) {
        return WatchedNode.watch(node, options, maps, 0);
    }

    /** The manager that {@linkplain #watch watches} over a node; empty if none does. */
    public static Optional<CapManager> managerOf(CoordinationNode node) {
        return WatchedNode.managerOf(node);
    }

    @Override
    public NodeId id() {
        return watched.id();
    }

    @Override
    public Collection<NodeId> members() {
        return watched.members();
    }

    @Override
    public void send(NodeId member, byte[] message) {
        watched.send(member, message);
    }

    @Override
    public boolean isConnected(NodeId member) {
        return watched.isConnected(member);
    }

    @Override
    public int connectedWorkers() {
        return watched.connectedWorkers();
    }

    @Override
    public Set<NodeId> confirmedMembers() {
        return watched.confirmedMembers();
    }

    @Override
    public void catchUpWithLog() {
        watched.catchUpWithLog();
    }

    @Override
    public boolean isLogCaughtUp() {
        return watched.isLogCaughtUp();
    }

    @Override
    public boolean areMapsEqual() {
        return watched.areMapsEqual();
    }

    @Override
    public boolean areMapsEqual(Set<NodeId> apart) {
        return watched.areMapsEqual(apart);
    }

    @Override
    public void synchronizeMaps() {
        watched.synchronizeMaps();
    }

    @Override
    public void transferMaps() {
        watched.transferMaps();
    }
}
