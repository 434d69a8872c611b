package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Exclusion;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Optional;
import java.util.Set;

/** The members of the cluster of a node, by the node's replicated log. */
public final class ClusterMembers implements MapMembers {
    private record Known(Configuration configuration, Set<NodeId> members) {}

    private final CoordinationNode node;
    private volatile Known known = new Known(Configuration.EMPTY, Set.of());

    public ClusterMembers(CoordinationNode node) {
        this.node = node;
    }

    @Override
    public Set<NodeId> present() {
        Configuration now = node.members();
        Known last = known;
        if (last.members.isEmpty() || !last.configuration.equals(now)) {
            last = new Known(now, now.isMember(node.id()) ? Set.copyOf(now.members()) : Set.of(node.id()));
            known = last;
        }
        return last.members;
    }

    @Override
    public Set<NodeId> former() {
        return Set.copyOf(node.members().removed());
    }

    @Override
    public Optional<String> refusal() {
        Optional<Exclusion> why = node.exclusion();
        if (node.members().isMember(node.id())) {
            // A founder that waits for the others is a member already.
            return why.filter(exclusion -> exclusion.reason() != Exclusion.Reason.WAITING)
                    .map(Exclusion::detail);
        }
        return Optional.of(why.map(Exclusion::detail)
                .orElse("node " + node.id()
                        + " belongs to no cluster yet, so no other node would hear of it; add the node: balsa member add "
                        + node.id() + " ADDRESS"));
    }
}
