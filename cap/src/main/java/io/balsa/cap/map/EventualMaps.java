package io.balsa.cap.map;

import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.GossipNodeAccess;
import io.balsa.raft.core.NodeId;
import java.util.Collection;

/**
 * The maps of one process that all members keep. They live in memory: a node that starts gets them from the others, and they are gone
 * when no node runs any more. Thread-safe.
 *
 * <p>{@link io.balsa.cap.CapMaps#of} starts them on a node.
 */
public final class EventualMaps implements AutoCloseable {
    static {
        EventualMapsAccess.install(EventualMaps::new);
    }

    private final GossipDriver driver;
    private final GossipNode node;

    private EventualMaps(GossipDriver driver) {
        this.driver = driver;
        node = GossipNodeAccess.over(driver);
    }

    /**
     * Opens a map. All members must open it, with the same merge strategy.
     *
     * @throws IllegalStateException if it is open already, or these maps are closed
     */
    public <V> EventualMap<V> open(String name, EventualMapOptions<V> options) {
        return new EventualMap<>(driver.open(name, options.spreading(), options.limits()), driver, options);
    }

    /** Sets which nodes keep the maps, whether they can be reached or not. This node is one of them. */
    public void setMembers(Collection<NodeId> members) {
        driver.setMembers(members);
    }

    /** The thread and the connections behind the maps, for their state. */
    public GossipNode node() {
        return node;
    }

    /** Ends the maps on this node. Requests that wait fail. */
    @Override
    public void close() {
        driver.close();
    }
}
