package io.balsa.server.command.connection;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * What the leader knows of members that a command can't reach, as behind a load balancer or a tunnel.
 *
 * @param via the node that was asked; it is the leader, or has forwarded the request
 * @param alive those of these members that have shown to be running since the command began, perhaps the leader too
 */
public record LeaderReport(NodeId via, NodeStatus leader, Set<NodeId> alive) {
    /** The leader's figures may be 100 ms old. */
    private static final long MARGIN_MILLIS = 200;

    private static final long POLL_MILLIS = 100;

    /**
     * Asks until the leader has heard from each member or counts it as silent. So a node that has just stopped is never taken for alive.
     *
     * @param sinceNanos when the command began to ask
     * @return empty if the node reaches no leader, or can't forward
     */
    public static Optional<LeaderReport> ask(NodeId via, RaftService node, Set<NodeId> members, long sinceNanos) {
        long firstNanos = System.nanoTime();
        while (true) {
            long nowNanos = System.nanoTime();
            ClientResponse response = node.submit(new ClientRequest.Forward(new ClientRequest.Status()))
                    .join();
            if (!(response instanceof ClientResponse.Status answer)
                    || answer.status().role() != Role.LEADER) {
                return Optional.empty();
            }
            NodeStatus leader = answer.status();
            long freshMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos) - MARGIN_MILLIS;
            Set<NodeId> alive = new TreeSet<>();
            boolean isUndecided = false;
            for (NodeId member : members) {
                long silentMillis = silentMillis(leader, member);
                if (member.equals(leader.id()) || silentMillis < Math.min(freshMillis, HealthVerdict.SILENT_MILLIS)) {
                    alive.add(member);
                } else {
                    isUndecided |= silentMillis < HealthVerdict.SILENT_MILLIS;
                }
            }
            if (!isUndecided || TimeUnit.NANOSECONDS.toMillis(nowNanos - firstNanos) > HealthVerdict.SILENT_MILLIS) {
                return Optional.of(new LeaderReport(via, leader, alive));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    private static long silentMillis(NodeStatus leader, NodeId member) {
        return leader.progress().stream()
                .filter(progress -> progress.id().equals(member) && progress.matchIndex() > 0)
                .mapToLong(MemberProgress::silentMillis)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Says that the verdict rests on this report. */
    String note() {
        return alive.stream().map(NodeId::toString).collect(Collectors.joining(", "))
                + " can't be reached from here; this is what "
                + (via.equals(leader.id()) ? "the leader, " + via + "," : via + " and its leader, " + leader.id() + ",")
                + (via.equals(leader.id()) ? " knows of " : " know of ")
                + (alive.size() == 1 ? "it" : "them");
    }
}
