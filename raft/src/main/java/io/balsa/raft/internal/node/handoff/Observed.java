package io.balsa.raft.internal.node.handoff;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.Optional;

/** The state of the core after a turn of the driver, for other threads. */
public record Observed(
        Role role,
        long term,
        Optional<NodeId> leader,
        Configuration configuration,
        long commitIndex,
        long snapshotIndex,
        long firstIndex,
        long lastIndex,
        boolean removed) {
    public Observed withoutLeader() {
        return new Observed(
                Role.FOLLOWER,
                term,
                Optional.empty(),
                configuration,
                commitIndex,
                snapshotIndex,
                firstIndex,
                lastIndex,
                removed);
    }
}
