package io.balsa.cap;

import io.balsa.raft.internal.health.RequestPolicy;
import io.balsa.raft.port.Health;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.List;

/** Shows a {@link CapManager} to its node's health. Thread-safe. */
record CapPolicy(CoordinationNode node, CapManager manager) implements RequestPolicy {
    @Override
    public List<Health.Finding> findings() {
        return manager.isClosed()
                ? List.of()
                : new CapFindings(manager.options(), manager.state(), node.members(), node.reachableMembers())
                        .list(Refusals.ofDegraded(manager).isPresent());
    }
}
