package io.balsa.cap.gossip;

import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.GossipNodeAccess;
import io.balsa.raft.core.NodeId;
import java.util.Optional;
import java.util.Set;

/**
 * The thread and the connections that keep the maps of a process in step with those of the other members. Thread-safe.
 *
 * <p>Get it from {@link io.balsa.cap.map.EventualMaps#node}, and pass it to {@link io.balsa.cap.EmbeddedCapNode#watch},
 * so that a recovery waits for the maps.
 */
public final class GossipNode implements AutoCloseable {
    static {
        GossipNodeAccess.install(GossipNode::new, node -> node.driver);
    }

    private final GossipDriver driver;

    private GossipNode(GossipDriver driver) {
        this.driver = driver;
    }

    /** This node. */
    public NodeId self() {
        return driver.self();
    }

    /** All nodes that keep the maps. */
    public Set<NodeId> members() {
        return driver.members();
    }

    /** The members that messages can leave to now. */
    public Set<NodeId> reachable() {
        return driver.reachable();
    }

    /** How messages to other members are compressed. */
    public Compression compression() {
        return driver.compression();
    }

    /** Messages that other nodes sent and that were dropped: they were malformed, for unknown maps, or too many. */
    public long droppedMessages() {
        return driver.droppedMessages();
    }

    /** The error that has stopped the maps, if any. Never blocks. */
    public Optional<String> failure() {
        return driver.failure();
    }

    /** Ends all maps of this process. The other members keep them. */
    @Override
    public void close() {
        driver.close();
    }
}
