package io.balsa.cap;

import io.balsa.cap.gossip.GossipNode;
import io.balsa.cap.internal.service.ServedData;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Optional;

/**
 * The maps and services with the strategy {@code ap} that a node keeps for clients in other processes, which use {@link CapClient}. Every
 * node of the cluster must have one, with the same options. Thread-safe.
 */
public final class CapData implements AutoCloseable {
    private final ServedData data;

    private CapData(ServedData data) {
        this.data = data;
    }

    /**
     * Begins to keep the maps and services of a node.
     *
     * @return empty if no map and no service has the strategy {@code ap}
     * @throws IllegalStateException if the library for the compression is missing
     */
    public static Optional<CapData> open(CoordinationNode node, CapOptions options) {
        return ServedData.open(node, options).map(CapData::new);
    }

    /** The thread and the connections of the maps, for {@link EmbeddedCapNode#watch}. */
    public GossipNode node() {
        return data.node();
    }

    @Override
    public void close() {
        data.close();
    }
}
