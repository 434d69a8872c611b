package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Describes for people why a node is not ready: which members it can't reach, at which address, and why. */
public final class MissingMembers {
    private static final String LIKELY_CAUSE = ". If this lasts longer than an election, the others probably can't"
            + " reach this node: a DNS cache may have its old IP address, or a firewall may block its peer port."
            + " See docs/operations/networking.md#dns-caching";

    private final NodeId self;
    private final Transport transport;
    private final MembershipWatch membership;
    private final Supplier<Observed> observed;
    private final MemberCommands commands;
    private final String group;

    /** Describes a member of this group, whose name is empty if the process has no other. */
    public MissingMembers(
            NodeId self,
            Transport transport,
            MembershipWatch membership,
            Supplier<Observed> observed,
            MemberCommands commands,
            String group) {
        this.group = group;
        this.self = self;
        this.transport = transport;
        this.membership = membership;
        this.observed = observed;
        this.commands = commands;
    }

    /** One or more sentences, without the last full stop. */
    public String describe() {
        Observed now = observed.get();
        Configuration members = now.configuration();
        if (members.isEmpty() && self.isOnNewDisk()) {
            return "it has lost its data, and waits to be let back in: " + commands.restore(self);
        }
        if (members.isEmpty()) {
            return "it waits to be added to its cluster: " + commands.add(self, transport.addressOf(self));
        }
        Optional<String> importWait = membership.importWait();
        if (importWait.isPresent()) {
            return importWait.get();
        }
        Set<NodeId> founders = membership.missingFounders();
        List<String> missing = members.allVoters().stream()
                .filter(member -> !member.equals(self))
                .flatMap(member -> describe(member, founders.contains(member)).stream())
                .toList();
        if (!founders.isEmpty()) {
            return "a new cluster begins when all its members have met once, and it has yet to meet "
                    + String.join(", ", missing) + wayOut();
        }
        Optional<String> rollout = membership.obstacleToRollout();
        if (rollout.isPresent() && now.leader().isPresent()) {
            return rollout.get();
        }
        String leader = now.leader()
                .map(there -> "it gets no answer from the leader, node " + there)
                .orElse("there is no leader");
        return missing.isEmpty()
                ? leader + ", although no member is known to be out of reach" + likelyCause()
                : leader + ", and it can't reach " + String.join(", ", missing) + wayOut();
    }

    private String wayOut() {
        return ". Start them" + (group.isEmpty() ? "" : " and their replicas of group '" + group + "'")
                + ", or correct their addresses. Members may start in any order,"
                + " so waiting longer helps if they start later";
    }

    /** Groups share their connections, so a host that is within reach need not run this group. */
    private String likelyCause() {
        return group.isEmpty()
                ? LIKELY_CAUSE
                : ". If this lasts longer than an election, the other hosts probably have not started group '" + group
                        + "', or their replicas have failed; `balsa status` shows which."
                        + " If they run it, check that they can reach this host's port";
    }

    /** Empty for a member that is not known to be missing. */
    private Optional<String> describe(NodeId member, boolean isMissingFounder) {
        String name = "node " + member;
        Optional<Obstacle> obstacle = transport.obstacle(member);
        if (obstacle.isPresent()) {
            Obstacle there = obstacle.get();
            String attempts = there.attempts() == 1 ? "1 attempt" : there.attempts() + " attempts";
            return Optional.of(name + " at " + there.address() + " (" + there.reason() + "; " + attempts + ")");
        }
        return isMissingFounder
                ? Optional.of(name
                        + transport
                                .addressOf(member)
                                .map(address -> " at " + address)
                                .orElse("")
                        + " (it has not let this node in yet)")
                : Optional.empty();
    }
}
