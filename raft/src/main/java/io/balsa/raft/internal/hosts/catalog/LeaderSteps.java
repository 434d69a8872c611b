package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The membership changes that a group's leader derives from the catalog: moves, the replacement of lost replicas, and the voters of a rebuilt group. Used with its lock held. */
final class LeaderSteps {
    /** A learner that is silent for longer makes no progress. */
    private static final long MAX_SILENT_MILLIS = 2_000;

    private final GroupCatalog catalog;

    LeaderSteps(GroupCatalog catalog) {
        this.catalog = catalog;
    }

    boolean areDue(Name name) {
        Configuration members = name.known.members();
        return !name.known.moves().isEmpty()
                || !nextHosts(name).isEmpty()
                // Only the replica knows of a demotion.
                || name.applied.learners().stream().anyMatch(member -> isUnwanted(name, name.applied, member))
                || members.members().stream()
                        .anyMatch(member -> catalog.isLost(name, member) || isUnwanted(name, members, member));
    }

    private boolean isUnwanted(Name name, Configuration members, NodeId member) {
        return members.isLearner(member)
                && (catalog.isLost(name, member) || !catalog.roster().takesReplicas(Incarnation.hostOf(member)));
    }

    /** Submits the next change if this replica leads, and notes the progress of the learners. Returns whether a move is in flight. */
    boolean take(Name name, RaftNode node) {
        NodeStatus status = node.status();
        if (status.role() != Role.LEADER) {
            return false;
        }
        if (name.change.isDone() && name.conflict(catalog.self).isEmpty()) {
            List<MembershipChange> steps = steps(name, node.members());
            if (!steps.isEmpty()) {
                // In turns, so that a move to a host that is down holds up no other.
                MembershipChange step = steps.get(Math.floorMod(name.changes++, steps.size()));
                name.change = node.submit(new ClientRequest.ChangeMembership(step));
            }
        }
        name.lastIndex = status.lastIndex();
        name.learners = status.progress().stream()
                .filter(member -> !member.voter() && member.silentMillis() < MAX_SILENT_MILLIS)
                .collect(Collectors.toMap(MemberProgress::id, MemberProgress::matchIndex));
        name.reports++;
        return !name.known.moves().isEmpty();
    }

    private List<MembershipChange> steps(Name name, Configuration members) {
        List<MembershipChange> steps = new ArrayList<>();
        if (members.equals(name.applied)) {
            nextHosts(name).stream().filter(host -> isConfirmed(name, host)).forEach(host -> voterOn(host, members)
                    .ifPresent(move -> name.known = name.known.with(move)));
        }
        for (NodeId member : members.members()) {
            Optional<Move> repair = repair(name, members, member);
            if (repair.isPresent() && members.isVoter(member)) {
                name.known = name.known.with(repair.get());
            } else if (repair.isPresent()) {
                steps.add(nextStep(repair.get(), members));
            } else if (isUnwanted(name, members, member) && isConfirmed(name, member)) {
                if (needsSubstitute(name, member)) {
                    substitute(name, members, member).ifPresent(move -> name.known = name.known.with(move));
                } else {
                    steps.add(new MembershipChange.Remove(member));
                }
            }
        }
        name.known.moves().stream()
                .filter(move -> !move.isOver(members) && !isUnwanted(name, members, move.joining()))
                .forEach(move -> steps.add(nextStep(move, members)));
        return steps;
    }

    /** Whether a restored group needs another learner in place of this one, to get its former number of voters. Until then this one stays. */
    private boolean needsSubstitute(Name name, NodeId learner) {
        List<NodeId> added = name.known.addedVoters();
        long coming = added.stream()
                .filter(id -> !catalog.isLost(name, id) && catalog.roster().takesReplicas(Incarnation.hostOf(id)))
                .count();
        boolean hasNoPlace = !catalog.roster().takesReplicas(Incarnation.hostOf(learner))
                && spareHosts(name).isEmpty();
        return added.contains(learner)
                && name.known.voters().size() + coming
                        < Restore.formerHosts(name.known).size()
                && !hasNoPlace;
    }

    /**
     * The running hosts that should get a voter of a rebuilt group now: its former ones, and then those with the fewest replicas. A former host
     * that is only down keeps its place.
     */
    List<NodeId> nextHosts(Name name) {
        Incarnation known = name.known;
        if (!catalog.isAutomatic || !Restore.isRebuilt(known)) {
            return List.of();
        }
        // An operator may be about to promote them.
        long otherLearners = known.members().learners().stream()
                .filter(id -> !known.addedVoters().contains(id))
                .count();
        long missing = Restore.neverAdded(known) - otherLearners;
        if (missing <= 0) {
            return List.of();
        }
        Set<NodeId> former = Restore.formerHosts(known);
        Set<NodeId> running = new TreeSet<>(catalog.host.peers());
        running.add(catalog.self);
        List<NodeId> spare = spareHosts(name);
        if (Collections.disjoint(spare, running)) {
            return List.of();
        }
        return spare.stream()
                .filter(host -> known.members().removed().stream()
                        .map(Incarnation::hostOf)
                        .noneMatch(host::equals))
                .sorted(Comparator.comparing((NodeId host) -> !former.contains(host))
                        .thenComparing(host -> !running.contains(host))
                        .thenComparingInt(host -> catalog.namesOn(host).size()))
                .limit(missing)
                .filter(running::contains)
                // Such a replica may have another history.
                .filter(host -> (host.equals(catalog.self)
                                ? name.saved
                                : name.heard.getOrDefault(host, CatalogEntry.NONE))
                        .replica()
                        .isEmpty())
                .toList();
    }

    private List<NodeId> spareHosts(Name name) {
        return catalog.roster().members().stream()
                .filter(host -> catalog.roster().takesReplicas(host)
                        && !name.known.hosts().contains(host))
                .toList();
    }

    /** A voter on the new disk of the learner's host, or else on the running host with the fewest replicas. */
    private Optional<Move> substitute(Name name, Configuration members, NodeId learner) {
        Roster roster = catalog.roster();
        return Optional.of(Incarnation.hostOf(learner))
                .filter(roster::takesReplicas)
                .or(() -> spareHosts(name).stream()
                        .filter(catalog.responded(name)::contains)
                        .min(Comparator.comparingInt(
                                host -> catalog.namesOn(host).size())))
                .flatMap(host -> voterOn(host, members));
    }

    private Optional<Move> voterOn(NodeId host, Configuration members) {
        Roster roster = catalog.roster();
        return roster.nextReplicaOn(host, members)
                .map(next -> new Move(next, roster.host(host).address(), Optional.empty()));
    }

    /** A new disk gets replicas only once a quorum knows it, so that no other disk can get the same generation, and with it their IDs. */
    private boolean isConfirmed(Name name, NodeId member) {
        NodeId host = Incarnation.hostOf(member);
        Set<NodeId> responded = catalog.responded(name);
        return catalog.isQuorum(responded)
                && (responded.contains(host) || !catalog.roster().takesReplicas(host));
    }

    /** The move of a lost replica to the new disk of its host. */
    private Optional<Move> repair(Name name, Configuration members, NodeId member) {
        Roster roster = catalog.roster();
        NodeId host = Incarnation.hostOf(member);
        if (!catalog.isLost(name, member)
                || !roster.takesReplicas(host)
                || !isConfirmed(name, member)
                || name.known.isMoving(member)) {
            return Optional.empty();
        }
        return roster.nextReplicaOn(host, members)
                .filter(next -> members.isVoter(member) || !members.isMember(next))
                .map(next -> new Move(next, roster.host(host).address(), Optional.of(member)));
    }

    /** Raft rejects two members at one address. So a host that has taken over another's joins without any; the roster has it. */
    private MembershipChange nextStep(Move move, Configuration members) {
        boolean isTaken = members.members().stream()
                .filter(member -> !member.name().equals(move.joining().name()))
                .map(member -> members.addresses()
                        .getOrDefault(
                                member,
                                catalog.roster()
                                        .host(Incarnation.hostOf(member))
                                        .address()))
                .anyMatch(move.address()::equals);
        return (isTaken ? new Move(move.joining(), "", move.leaving()) : move).nextStep(members);
    }
}
