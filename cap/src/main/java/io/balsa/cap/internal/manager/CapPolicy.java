package io.balsa.cap.internal.manager;

import io.balsa.cap.CapManager;
import io.balsa.raft.internal.health.RequestPolicy;
import io.balsa.raft.port.Health;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.List;

/** Shows a {@link CapManager} to its node's health. Thread-safe. */
record CapPolicy(CoordinationNode node, ModeDriver driver, CapManager manager) implements RequestPolicy {
    @Override
    public List<Health.Finding> findings() {
        return driver.isClosed()
                ? List.of()
                : new CapFindings(manager.options(), manager.state(), node.members(), node.reachableMembers())
                        .list(Refusals.ofDegraded(manager).isPresent());
    }
}
