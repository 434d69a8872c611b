package io.balsa.raft.internal.port;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import java.util.Optional;

/**
 * Keeps a node unready until it has fetched the data that only memory holds, so that a rolling restart waits for that. Later gaps can affect
 * all nodes at once, and must not take them all out of service. Internal. Thread-safe.
 */
public final class CopyCheck {
    private volatile boolean wasComplete;

    /** Why a node can't stand in for the others now; empty if it holds all that they do. */
    public static Optional<String> ofIncompleteCopy(NodeStatus status) {
        return status.memory().flatMap(use -> ofIncompleteCopy(status.id(), use));
    }

    /** Like the other method. */
    public static Optional<String> ofIncompleteCopy(NodeId node, MemoryUse use) {
        return use.incomplete().stream()
                .findFirst()
                .map(name -> "node " + node + " has an incomplete copy of the " + name
                        + ": restart no other node until it has fetched the rest; if its log says that it has no memory for that,"
                        + " remove entries or restart it with a larger heap (-Xmx)");
    }

    /** Why a node that has caught up with the log is not ready yet; always empty after it has been so once. */
    public Optional<String> obstacle(NodeStatus status) {
        Optional<String> incomplete = wasComplete ? Optional.empty() : ofIncompleteCopy(status);
        if (incomplete.isEmpty()) {
            wasComplete = true;
        }
        return incomplete;
    }
}
