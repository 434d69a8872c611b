package io.balsa.simulation;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.hosts.catalog.Roster;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.simulation.internal.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks what simulated hosts write and erase, against what has really happened. */
final class HostInvariants {
    /** The names that a client has tried to delete. */
    final Set<String> deleted = new HashSet<>();

    /** The names that were created before any change of the hosts. */
    final Set<String> established = new HashSet<>();

    /** The hosts whose promises an operator has waived. */
    final Set<NodeId> abandoned = new HashSet<>();

    /** Of the hosts that a scenario has put here, those that every roster has had since. */
    final Set<NodeId> lasting = new HashSet<>();

    private final World world;

    /** Per name, the latest incarnation whose data has passed a trial. */
    private final Map<String, Long> tried = new HashMap<>();

    /** Per name and host, the latest incarnation that has removed a replica there. */
    private final Map<String, Long> removals = new HashMap<>();

    private final Set<Vote> votes = new HashSet<>();
    private final Set<String> storedNames = new HashSet<>();
    private long epoch;

    /** A host has stored a view, and decides nothing without a majority of it in that epoch. */
    private record Vote(NodeId host, long epoch, Set<NodeId> view) {}

    HostInvariants(World world) {
        this.world = world;
    }

    void onTried(String group, long number) {
        tried.merge(group, number, Math::max);
    }

    void onMembers(String group, long number, Configuration members) {
        members.removed().forEach(id -> removals.merge(group + "/" + id.name(), number, Math::max));
    }

    void onSetAside(NodeId host, String group, long number) {
        check(
                tried.getOrDefault(group, -1L) > number,
                "restore-tried",
                host + " sets aside group " + group + ", which no data that opens replaces");
    }

    void onErase(NodeId host, String group, long number) {
        check(
                deleted.contains(group) || removals.getOrDefault(group + "/" + host.name(), -1L) >= number,
                "restore-kept",
                host + " erases a replica of group " + group + " that was neither deleted nor removed");
    }

    void onEraseSetAside(NodeId host, String group) {
        check(deleted.contains(group), "restore-kept", host + " erases the former data of group " + group);
    }

    /** @param host with the generation of its disk */
    void onEntry(NodeId host, String group) {
        storedNames.add(group + "/" + host.value());
    }

    /** A host stores an incarnation, while these replicas of the one before still run. */
    void onSuccessor(String group, List<RaftNode> former) {
        for (RaftNode node : former) {
            List<NodeId> voters = node.members().voters();
            long running =
                    former.stream().map(RaftNode::id).filter(voters::contains).count();
            boolean commits =
                    node.status().role() == Role.LEADER && !node.members().isJoint() && 2 * running > voters.size();
            check(!commits, "group-history", "group " + group + " has a successor, but can still commit");
        }
    }

    /** When the earlier views go, no majority of them may still decide alone, and the new one must know what they have decided. */
    void onRoster(NodeId host, Roster before, Roster next) {
        lasting.retainAll(next.members());
        next.views().forEach(view -> votes.add(new Vote(next.idOf(host), next.epoch(), view)));
        if (next.epoch() > epoch && epoch > 0) {
            Set<NodeId> members = next.views().iterator().next();
            for (Set<NodeId> view : before.views()) {
                long bound = view.stream()
                        .filter(id -> abandoned.contains(Incarnation.hostOf(id))
                                || votes.contains(new Vote(id, epoch, members)))
                        .count();
                check(2 * bound >= view.size(), "host-quorum", view + " may still decide without " + members);
            }
            established.forEach(group -> members.forEach(id -> check(
                    storedNames.contains(group + "/" + id.value()),
                    "host-quorum",
                    id + " counts toward the quorum, but has not stored group " + group)));
        }
        epoch = Math.max(epoch, next.epoch());
    }

    private void check(boolean holds, String invariant, String otherwise) {
        if (!holds) {
            throw world.fail(invariant, otherwise);
        }
    }
}
