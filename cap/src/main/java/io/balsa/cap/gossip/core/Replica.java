package io.balsa.cap.gossip.core;

import io.balsa.raft.core.NodeId;
import java.util.Objects;

/**
 * One run of a node. A node forgets the map when it ends, so each run numbers its writes anew.
 *
 * @param run grows with each start of the node
 */
public record Replica(NodeId node, long run) implements Comparable<Replica> {
    public Replica {
        Objects.requireNonNull(node, "node");
    }

    @Override
    public int compareTo(Replica other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : Long.compare(run, other.run);
    }

    @Override
    public String toString() {
        return node + "/" + run;
    }
}
