package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Says which nodes keep the maps now. It is asked with each request, so it must be quick. Thread-safe. */
@FunctionalInterface
public interface MapMembers {
    /** All nodes, whether they can be reached or not. This node is always one of them. */
    Set<NodeId> present();

    /** Nodes that were members, and will never be again under their ids. */
    default Set<NodeId> former() {
        return Set.of();
    }

    /** Why this node serves no requests: it belongs to no cluster, so no other node would hear of a write. Empty for a member. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /** Members that never change. */
    static MapMembers of(Collection<NodeId> members) {
        Set<NodeId> all = Set.copyOf(members);
        return () -> all;
    }
}
