package io.balsa.server.node;

import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.server.config.ServerConfig;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.function.BooleanSupplier;

/** Starts the health checks of a node, as its configuration describes them. */
public final class HealthChecks {
    private HealthChecks() {}

    /**
     * Starts the checks. Closing the result does not wait for the cluster. Without services the node needs no session for them, whose threads
     * take memory and whose renewals would write to the log of an idle cluster.
     */
    public static HealthChecker start(ServerConfig config, CoordinationNode node) {
        BooleanSupplier isLeading = () -> node.hasServices() && node.status().role() == Role.LEADER;
        HealthChecker checker = config.healthCheck()
                .map(otherwise -> HealthChecker.start(config.bindAddress(), node::openSession, isLeading, otherwise))
                .orElseGet(() -> HealthChecker.startWithoutChecks(node::openSession, isLeading));
        node.services().register(FallibleTask.PREFIX + "health checks", (FallibleTask) checker::failure);
        return checker;
    }
}
