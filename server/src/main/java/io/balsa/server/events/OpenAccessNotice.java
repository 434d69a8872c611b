package io.balsa.server.events;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;

/** Logs once after the start of a server if its cluster has no users. */
public final class OpenAccessNotice {
    private static final Log LOG = Log.of(OpenAccessNotice.class);

    private OpenAccessNotice() {}

    /** Waits in the background until the node has caught up, and so knows the users, or has stopped. */
    public static void logWhenKnown(CoordinationNode node) {
        ApplicationThreads.schedule(Duration.ofSeconds(1), () -> {
            NodeStatus status = node.status();
            boolean isCurrent = status.leader().isPresent()
                    && status.commitIndex() > 0
                    && status.lastApplied() >= status.commitIndex();
            if (isCurrent && !node.hasUsers()) {
                LOG.info("the cluster has no users, or only prepared ones, so each client that it admits"
                        + " may do everything. To change this: balsa user add NAME --role admin;"
                        + " see docs/operations/security.md");
            } else if (!isCurrent && node.nodeState().status().compareTo(NodeState.Status.RUNNING) <= 0) {
                logWhenKnown(node);
            }
        });
    }
}
