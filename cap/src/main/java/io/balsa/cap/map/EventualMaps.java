package io.balsa.cap.map;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.gossip.GossipTransport;
import io.balsa.cap.internal.gossip.MapMembers;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.MemoryBudget;
import java.util.Collection;

/**
 * The maps of one process that all members keep. They live in memory: a node that starts gets them from the others, and they are gone
 * when no node runs any more. Thread-safe.
 */
public final class EventualMaps implements AutoCloseable {
    private final GossipNode node;

    /**
     * Begins to listen to the other members.
     *
     * @param transport closed with the maps
     * @param members all nodes that keep the maps, this one among them
     * @param compression of messages to other members
     * @throws IllegalStateException if the application has no library for the compression
     */
    public EventualMaps(GossipTransport transport, Collection<NodeId> members, Compression compression) {
        node = new GossipNode(transport, members, compression);
    }

    /**
     * Begins to listen to the other members, which may change.
     *
     * @param transport closed with the maps
     * @param compression of messages to other members
     * @throws IllegalStateException if the application has no library for the compression
     */
    public EventualMaps(GossipTransport transport, MapMembers members, Compression compression) {
        node = new GossipNode(transport, members, compression);
    }

    /**
     * The same for maps that are charged to the memory budget of a server, and share the limit of its replicated state.
     *
     * @throws IllegalStateException if the application has no library for the compression
     */
    public EventualMaps(GossipTransport transport, MapMembers members, Compression compression, MemoryBudget budget) {
        node = new GossipNode(transport, members, compression, budget);
    }

    /**
     * Opens a map. All members must open it, with the same merge strategy.
     *
     * @throws IllegalStateException if it is open already, or these maps are closed
     */
    public <V> EventualMap<V> open(String name, EventualMapOptions<V> options) {
        return new EventualMap<>(node.open(name, options.spreading(), options.limits()), node, options);
    }

    /** Sets which nodes keep the maps, whether they can be reached or not. This node is one of them. */
    public void setMembers(Collection<NodeId> members) {
        node.setMembers(members);
    }

    /** The thread and the connections behind the maps, for their state. */
    public GossipNode node() {
        return node;
    }

    /** Ends the maps on this node. Requests that wait fail. */
    @Override
    public void close() {
        node.close();
    }
}
