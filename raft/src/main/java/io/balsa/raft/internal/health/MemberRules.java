package io.balsa.raft.internal.health;

import static io.balsa.raft.internal.health.HealthText.names;
import static io.balsa.raft.internal.health.HealthText.round;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds a missing leader, voters that are down, and slow networks. Each member derives these warnings itself, and sends them to no other. Pure functions. */
public final class MemberRules {
    /** An election usually ends sooner. */
    static final Duration USUAL_ELECTION = Duration.ofSeconds(3);
    /** A restart of a node usually ends sooner. */
    static final Duration USUAL_RESTART = Duration.ofSeconds(10);

    private static final Duration USUAL_DISTURBANCE = Duration.ofSeconds(10);

    /**
     * What a member knows of its group.
     *
     * @param reachable the members that it has a connection to, and itself
     * @param silent the members that its leader does not hear
     */
    public record View(NodeStatus status, Set<NodeId> reachable, Set<NodeId> silent) {
        List<NodeId> unreachable() {
            return status.configuration().allVoters().stream()
                    .filter(voter -> !reachable.contains(voter))
                    .sorted()
                    .toList();
        }

        boolean reachesQuorum() {
            return HealthVerdict.failureTolerance(status.configuration(), unreachable()) >= 0;
        }
    }

    private MemberRules() {}

    /** Whether a finding is one of these rules. */
    public static boolean isAboutContact(Health.Finding finding) {
        return Part.LEADER.isNamedBy(finding) || Part.CONTACT.isNamedBy(finding) || Part.NETWORK.isNamedBy(finding);
    }

    public static List<Reading> of(View view) {
        NodeStatus status = view.status;
        List<Reading> readings = new ArrayList<>(List.of(leader(view)));
        if (status.leader().isPresent()) {
            status.configuration().allVoters().forEach(voter -> readings.add(contact(view, voter)));
            status.configuration()
                    .learners()
                    .forEach(learner -> readings.add(LearnerRules.contact(learner, view.silent.contains(learner))));
            readings.addAll(slowNetworks(status.progress()));
        }
        return readings;
    }

    private static Reading leader(View view) {
        NodeStatus status = view.status;
        if (status.exclusion().isPresent()) {
            return Reading.warning(
                    Part.LEADER, "", status.id(), status.exclusion().get().detail());
        } else if (status.configuration().isLearner(status.id())) {
            return status.leader().isPresent()
                    ? LearnerRules.withLeader(status.id())
                    : LearnerRules.withoutLeader(status.id(), view.unreachable());
        } else if (status.leader().isPresent()) {
            return Reading.well(
                    Part.LEADER,
                    "",
                    time -> "the cluster works again: node "
                            + status.leader().get().id() + " leads term " + status.term() + ". There was no leader for "
                            + round(time));
        } else if (status.voters().isEmpty()) {
            return Reading.warning(
                    Part.LEADER, "", status.id(), "node " + status.id() + " waits to be added to its cluster");
        }
        String explanation = ": the cluster takes no writes and no strong reads, and loses nothing. Node " + status.id()
                + whyNoLeader(view);
        return Reading.warning(Part.LEADER, "", status.id(), "no leader" + explanation)
                .loggedAfter(USUAL_ELECTION, time -> "no leader for " + round(time) + explanation);
    }

    private static String whyNoLeader(View view) {
        List<NodeId> missing = view.unreachable();
        if (view.reachesQuorum()) {
            return " is connected to a majority of the voters"
                    + (missing.isEmpty() ? "" : ", but not to " + names(missing))
                    + ". If this lasts, look at the logs of the other nodes: they may not reach each other, need"
                    + " further voters for a membership change, or have slow disks";
        }
        return " does not reach " + names(missing) + ", and " + quorum(view.status.configuration())
                + ". Start the missing nodes, or repair the network between them";
    }

    private static String quorum(Configuration members) {
        return "a majority of " + names(members.voters())
                + (members.isJoint()
                        ? " and of " + names(members.outgoingVoters())
                                + " must run, because a membership change is in flight"
                        : " must run");
    }

    private static Reading contact(View view, NodeId voter) {
        if (!view.silent.contains(voter)) {
            return inContact(voter);
        }
        Configuration members = view.status.configuration();
        int voters = members.allVoters().size();
        long silentVoters = view.silent.stream().filter(members::isVoter).count();
        int tolerance = HealthVerdict.failureTolerance(members, view.silent);
        String explanation = ". The cluster has a quorum with " + (voters - silentVoters) + " of " + voters
                + " voters, and loses it if " + (tolerance <= 0 ? "one more fails" : tolerance + 1 + " more fail")
                + ". Start node " + voter + ", or replace it if its machine is lost: docs/operations/membership.md";
        return Reading.warning(Part.CONTACT, voter.value(), voter, "node " + voter + " does not answer" + explanation)
                .loggedAfter(
                        USUAL_RESTART, time -> "node " + voter + " has not answered for " + round(time) + explanation);
    }

    static Reading inContact(NodeId member) {
        return Reading.well(
                Part.CONTACT, member.value(), time -> "node " + member + " answers again, after " + round(time));
    }

    public static List<Reading> slowNetworks(List<MemberProgress> followers) {
        return followers.stream().map(MemberRules::network).toList();
    }

    private static Reading network(MemberProgress member) {
        NodeId id = member.id();
        if (!member.slow() || member.silentMillis() >= HealthVerdict.SILENT_MILLIS) {
            return Reading.well(
                    Part.NETWORK, id.value(), time -> "node " + id + " no longer answers slowly, after " + round(time));
        }
        String detail = "node " + id + " answers the leader only after " + member.roundTripMillis()
                + " ms: the network between them is slow, or its machine is busy";
        return Reading.warning(Part.NETWORK, id.value(), id, detail)
                .loggedAfter(
                        USUAL_DISTURBANCE,
                        time -> "node " + id + " answers this leader only after " + member.roundTripMillis()
                                + " ms, and has been slow for " + round(time)
                                + ". Check the network between the two, and whether its machine is busy");
    }

    /**
     * Whether a member has stepped down for lack of responses from voters that it is connected to. A transfer raises the term instead, and a
     * shutdown closes connections. If no leader follows those, that is a finding.
     */
    static boolean hasTimedOutAsLeader(View view, long term) {
        NodeStatus status = view.status;
        return status.leader().isEmpty()
                && status.term() == term
                && status.voters().contains(status.id())
                && view.reachesQuorum();
    }

    /** Why a member no longer leads in a term. */
    static String lostLeadership(View view, long term) {
        NodeStatus status = view.status;
        String lost = "node " + status.id() + " no longer leads (term " + term + "): ";
        if (status.leader().isPresent()) {
            return lost + "node " + status.leader().get().id() + " leads term " + status.term()
                    + " now. If no node was stopped and no leadership transferred, look for a slow disk, a slow network or a"
                    + " long pause of this machine";
        }
        if (view.reachesQuorum() && !hasTimedOutAsLeader(view, term)) {
            return lost + "an election is in progress";
        }
        return lost
                + (view.reachesQuorum()
                        ? "it got no answers in time, though it is connected to a majority. Look for a slow disk or network,"
                                + " or a long pause of this machine"
                        : "it does not reach a majority of the voters; missing: " + names(view.unreachable()));
    }
}
