package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.group.verify.Verifier;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.node.permissions.AccessGate;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The components of a node that has started.
 *
 * @param memory the budget of this node, with what is used of each share
 * @param refusals the commands that were rejected before they reached Raft
 */
public record RunningNode(
        String clientAddress,
        RaftNode raft,
        NodeSessions sessions,
        AccessGate access,
        UnaryOperator<NodeStatus> completion,
        MemberMessages memberMessages,
        FailureCounts refusals,
        Optional<TlsContext> tls,
        CoordinationMachine stateMachine,
        MemoryBudget memory,
        Verifier verifier,
        HostMonitor monitor,
        Runnable closeAll) {
    /**
     * The user whose requests another port of this process takes.
     *
     * @return fails with {@link io.balsa.raft.internal.port.ClientRefusedException} if the credentials are wrong
     */
    public CompletableFuture<NodeUser> user(ClientIdentity client) {
        Objects.requireNonNull(client, "client");
        return access.user(client).thenApply(user -> new CheckedUser(user, sessions));
    }

    /** Stops the node and its sessions, also on an interrupted thread, and then runs {@code afterwards}. */
    public void close(Runnable afterwards) {
        // An earlier interrupt would skip the handover, and leave the log open.
        boolean wasInterrupted = Thread.interrupted();
        try {
            sessions.refuseNew();
            closeAll.run();
            sessions.close();
        } finally {
            afterwards.run();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
