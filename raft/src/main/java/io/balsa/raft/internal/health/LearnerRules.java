package io.balsa.raft.internal.health;

import static io.balsa.raft.internal.health.HealthText.mebibytes;
import static io.balsa.raft.internal.health.HealthText.round;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.function.ToLongFunction;

/** Finds workers and other learners that are down, or too small for the state. All are warnings, since no quorum needs a learner. Pure functions. */
public final class LearnerRules {
    /** With the same {@code -Xmx}, the usable heaps of two garbage collectors differ by up to a ninth. */
    private static final double MIN_SHARE_OF_QUOTA = 7.0 / 8;

    private LearnerRules() {}

    /**
     * Compares each learner's state limit with the quota, which is the smallest limit of the voters. Every member derives this itself, so the
     * warning outlives a learner that has run out of memory.
     *
     * @param limits what each member has last announced, in bytes; 0 if that is unknown
     */
    public static List<Reading> heaps(Configuration members, ToLongFunction<NodeId> limits) {
        if (members.learners().isEmpty()) {
            return List.of();
        }
        long quota = members.allVoters().stream()
                .mapToLong(limits)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
        return members.learners().stream()
                .map(learner -> heap(learner, limits.applyAsLong(learner), quota))
                .toList();
    }

    private static Reading heap(NodeId learner, long limit, long quota) {
        if (limit == 0 || limit >= quota * MIN_SHARE_OF_QUOTA) {
            return Reading.well(
                    Part.HEAP, learner.value(), time -> "node " + learner + " can hold the whole state now");
        }
        return Reading.warning(
                Part.HEAP,
                learner.value(),
                learner,
                "node " + learner + " has " + mebibytes(limit) + " MiB for the replicated state, but the voters accept "
                        + mebibytes(quota)
                        + " MiB. It does not vote, so its limit stops no writes, and it may run out of memory. Restart it with the voters'"
                        + " heap (-Xmx) and state.max_bytes");
    }

    /** The contact with each learner, by its leader's figures. */
    static List<Reading> contacts(List<MemberProgress> followers) {
        return followers.stream()
                .filter(member -> !member.voter())
                .map(member -> contact(member.id(), member.silentMillis() >= HealthVerdict.SILENT_MILLIS))
                .toList();
    }

    static Reading contact(NodeId learner, boolean isSilent) {
        if (!isSilent) {
            return MemberRules.inContact(learner);
        }
        String explanation =
                ". It does not vote, so the quorum is not affected. Check its log and start it, or remove it:"
                        + " docs/operations/membership.md";
        return Reading.warning(
                        Part.CONTACT, learner.value(), learner, "node " + learner + " does not answer" + explanation)
                .loggedAfter(
                        MemberRules.USUAL_RESTART,
                        time -> "node " + learner + " has not answered for " + round(time) + explanation);
    }

    /** A learner takes no part in elections, so it can't tell a lost quorum from its own isolation. */
    static Reading withoutLeader(NodeId learner, List<NodeId> unreachable) {
        String explanation = ". It does not vote, so the cluster may still work: check the health at a voter"
                + (unreachable.isEmpty() ? "" : ", and the network to " + HealthText.names(unreachable));
        return Reading.warning(Part.LEADER, "", learner, "node " + learner + " reaches no leader" + explanation)
                .loggedAfter(
                        MemberRules.USUAL_ELECTION,
                        time -> "node " + learner + " has reached no leader for " + round(time) + explanation);
    }

    static Reading withLeader(NodeId learner) {
        return Reading.well(
                Part.LEADER, "", time -> "node " + learner + " reaches a leader again, after " + round(time));
    }
}
