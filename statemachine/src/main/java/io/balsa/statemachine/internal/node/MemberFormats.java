package io.balsa.statemachine.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Decides which command formats a leader accepts: those that all members know, and those that the cluster already uses. So clients may send
 * newer commands during a rolling upgrade without halting a member of an older version.
 *
 * <p>A format that is in use is never withdrawn. A member that announces an older one was started with the wrong version and halts anyway;
 * rejecting commands would only spread its failure to the healthy majority.
 *
 * <p>Public for the simulator; applications do not need it. Thread-safe.
 */
public final class MemberFormats {
    private final IntSupplier usedFormat;
    private final AtomicReference<Backlog> backlog = new AtomicReference<>(new Backlog(0, 0));
    private volatile Optional<Group> group = Optional.empty();

    private record Group(Supplier<NodeStatus> status, PeerDirectory peers) {}

    /** The end of the log when a leader first wanted to reject a command in its term. */
    private record Backlog(long term, long lastIndex) {}

    /** @param usedFormat the newest format of the commands that this node has applied; called on any thread */
    public MemberFormats(IntSupplier usedFormat) {
        this.usedFormat = usedFormat;
    }

    /**
     * Called when the node has started and may lead.
     *
     * @param status gives the status of the node
     */
    public void join(Supplier<NodeStatus> status, PeerDirectory peers) {
        group = Optional.of(new Group(status, peers));
    }

    /**
     * The rejection of a command that not all released versions know; empty if it may enter the log.
     *
     * @param format the format of the command, which this server knows
     */
    public Optional<ClientResponse> refusalOf(long format) {
        if (isUsed(format)) {
            return Optional.empty();
        }
        if (group.isEmpty()) {
            return Optional.of(new ClientResponse.Unavailable("the node is starting"));
        }
        Group present = group.get();
        NodeStatus status = present.status().get();
        if (status.role() != Role.LEADER) {
            // Refused here: the node may become leader a moment later, and would accept the command without this check.
            return Optional.of(new ClientResponse.NotLeader(status.leader()));
        }
        for (NodeId member : status.configuration().members()) {
            if (formatOf(member, present, status) < format) {
                return rejection(format, member, status);
            }
        }
        return Optional.empty();
    }

    private Optional<ClientResponse> rejection(long format, NodeId member, NodeStatus status) {
        // After an election or a restart, entries that use the format may still wait to be applied. Clients do not
        // retry Invalid.
        Backlog first = backlog.updateAndGet(
                known -> known.term() >= status.term() ? known : new Backlog(status.term(), status.lastIndex()));
        if (status.lastApplied() < first.lastIndex()) {
            return Optional.of(new ClientResponse.Unavailable("the leader is still applying its log"));
        }
        // The backlog may have been applied between the first check and the status.
        return isUsed(format)
                ? Optional.empty()
                : Optional.of(new ClientResponse.Invalid("the command has format " + format + ", which node " + member
                        + " may not know. Update that node. If it is down, start it, or remove it from the cluster"));
    }

    /** Whether this node has applied a command of this format or a newer one. */
    boolean isUsed(long format) {
        return format <= usedFormat.getAsInt();
    }

    /** The newest format that all members have announced; 0 if this node does not lead. */
    int knownByAll() {
        if (group.isEmpty()) {
            return 0;
        }
        Group present = group.get();
        NodeStatus status = present.status().get();
        if (status.role() != Role.LEADER) {
            return 0;
        }
        int known = FormatVersions.COMMAND;
        for (NodeId member : status.configuration().members()) {
            known = Math.min(known, formatOf(member, present, status));
        }
        return known;
    }

    private static int formatOf(NodeId member, Group group, NodeStatus status) {
        return member.equals(status.id())
                ? FormatVersions.COMMAND
                : group.peers().commandFormatOf(member);
    }
}
