package io.balsa.raft.internal.members;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives from what a leader knows at one moment which membership changes are due, and what holds up the others. Pure.
 *
 * <p>Promoting a node takes the lists of a majority of the voters, and removing it takes those of a majority of the other voters. These overlap, so
 * the same lists never do both. A voter whose list is unknown counts for neither. A list that is older than a member has not dropped it, so a
 * node that an operator has added stays until a voter restarts without it.
 *
 * <p>A rollout restarts the next node only when the last one is ready, and only a member can be ready. So a new node's own list suffices to make it a
 * learner, and a voter that restarts without itself in its list stays as a learner until it stops. Learners count for no quorum.
 */
final class MemberPlan {
    /** A member that is silent for less may only have been restarted. */
    static final long SILENCE_MILLIS = 10_000;

    /** For how long a promotion or a removal must have been due. The list of a node that has stopped expires before. */
    static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The same for a new learner. By then, a running node of another cluster has announced itself. */
    private static final long ADMISSION_NANOS = 2 * MemberReconciler.PERIOD_NANOS;

    /**
     * The next step towards a goal.
     *
     * @param goal such as "add n4"
     * @param reason why the goal is not reached yet
     * @param change empty while the leader can do nothing
     * @param delayNanos for how long the change must have been due before it is made
     */
    record Step(String goal, String reason, Optional<MembershipChange> change, long delayNanos) {}

    private final NodeStatus leader;
    private final Configuration members;
    private final Map<NodeId, Announcement> lists;
    /** The addresses of the running nodes that are learners, or may become so. */
    private final Map<NodeId, String> joining;

    private final MemberPolicy policy;

    /**
     * @param lists of the running nodes that follow theirs, including the leader
     * @param addresses of those nodes, and of the connected ones that have lost their data
     */
    MemberPlan(NodeStatus leader, Map<NodeId, Announcement> lists, Map<NodeId, String> addresses, MemberPolicy policy) {
        this.leader = leader;
        this.members = leader.configuration();
        this.lists = lists;
        this.policy = policy;
        this.joining = new TreeMap<>(addresses);
        joining.keySet().removeIf(id -> members.isVoter(id) || members.removed().contains(id) || !mayJoin(id));
    }

    /** The ID of a node without a list says only that it once began without data, perhaps in another cluster. */
    private boolean mayJoin(NodeId id) {
        return lists.containsKey(id)
                ? members.isLearner(id)
                        || !(isOfOtherCluster(id) || lists.get(id).voters().contains(id))
                : !named(id.name(), members.voters()).isEmpty();
    }

    /**
     * A node that is no member may have data of this cluster, if a leader has failed while it added the node. It then knows this leader as a voter,
     * and would reject another data directory under that ID.
     */
    private boolean isOfOtherCluster(NodeId id) {
        List<NodeId> voters = lists.get(id).voters();
        return !members.isMember(id)
                && !members.removed().contains(id)
                && !voters.isEmpty()
                && !voters.contains(leader.id());
    }

    /** All steps, the most urgent first. */
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        for (NodeId voter : members.voters()) {
            List<NodeId> successors = named(voter.name(), joining.keySet());
            if (!successors.isEmpty()) {
                steps.add(restore(voter, successors));
            }
        }
        for (String name : wanted()) {
            if (named(name, members.voters()).isEmpty()) {
                add(name).ifPresent(steps::add);
            }
        }
        // Those that are down go first, and the leader last.
        members.members().stream()
                .sorted(Comparator.comparing(this::isHealthy).thenComparing(id -> id.equals(leader.id())))
                .forEach(member -> remove(member).ifPresent(steps::add));
        return steps;
    }

    /** The nodes that a voter lists, and those that ask to join. */
    private SortedSet<String> wanted() {
        SortedSet<String> names = listedBy(members.voters());
        names.addAll(policy.workers);
        names.addAll(Announcement.namesOf(select(joining.keySet(), this::asksToJoin)));
        return names;
    }

    /** Whether a node lists itself with a majority of the voters, so that it means this cluster. */
    private boolean asksToJoin(NodeId id) {
        Announcement list = lists.get(id);
        return list != null
                && list.lists(id.name())
                && isMajority(
                        select(members.voters(), voter -> list.lists(voter.name()))
                                .size(),
                        members.voters());
    }

    /** Whether a running node is a worker by its own list, or is not in that list. */
    private boolean declinesToVote(NodeId id) {
        return lists.containsKey(id) && !lists.get(id).names().contains(id.name());
    }

    /**
     * The addresses of the nodes that this leader neither lists nor hears, but must: those to add, such as its own replacement, and the other peers
     * of a node that asks to join, which may belong to another cluster.
     */
    Map<NodeId, String> strangers() {
        Map<NodeId, String> found = new TreeMap<>();
        lists.forEach((id, list) -> {
            boolean isApplicant = joining.containsKey(id) && !members.isMember(id) && asksToJoin(id);
            for (int i = 0; i < list.names().size(); i++) {
                String name = list.names().get(i);
                boolean isWanted =
                        isApplicant ? isUnknown(name) : members.voters().contains(id) && isStranger(name);
                if (isWanted && !list.addresses().get(i).isEmpty()) {
                    found.put(NodeId.of(name), list.addresses().get(i));
                }
            }
        });
        return found;
    }

    private boolean isStranger(String name) {
        List<NodeId> others = notListing(name, members.voters());
        return others.contains(leader.id())
                && isMajority(members.voters().size() - others.size(), members.voters())
                && isUnknown(name);
    }

    private boolean isUnknown(String name) {
        return named(name, members.members()).isEmpty()
                && named(name, lists.keySet()).isEmpty();
    }

    private Step restore(NodeId lost, List<NodeId> successors) {
        String goal = "let " + lost + " rejoin";
        NodeId successor = successors.get(0);
        if (!policy.restoresLost) {
            return blocked(
                    goal,
                    "it has lost its data: set " + policy.names.restore + ", or use " + policy.restore(successor));
        }
        if (!isSilent(lost)) {
            return blocked(goal, "its former instance must be silent for " + SILENCE_MILLIS / 1_000 + " s");
        }
        return successors.size() == 1 && members.isLearner(successor)
                ? due(goal, "it is catching up", new MembershipChange.Replace(lost, successor), 0)
                : admit(goal, successors);
    }

    private Optional<Step> add(String name) {
        String goal = "add " + name;
        List<NodeId> others = notListing(name, members.voters());
        boolean isAgreed = isMajority(members.voters().size() - others.size(), members.voters());
        List<NodeId> learners = named(name, members.learners());
        List<NodeId> candidates = named(name, joining.keySet());
        boolean mayLearn =
                isAgreed || policy.workers.contains(name) || candidates.stream().anyMatch(this::asksToJoin);
        if (mayLearn && !learners.containsAll(candidates) && learners.stream().allMatch(this::isSilent)) {
            // The other cluster would add it too, and both leaders would write to its log.
            List<NodeId> rivals = select(
                    lists.keySet(),
                    id -> isOfOtherCluster(id)
                            && (lists.get(id).lists(name)
                                    || (!isAgreed && listedBy(candidates).contains(id.name()))));
            return Optional.of(
                    rivals.isEmpty()
                            ? admit(goal, candidates)
                            : blocked(goal, "another cluster with the same ID lists it too: stop " + text(rivals)));
        }
        if (mayLearn && learners.isEmpty()) {
            return Optional.of(blocked(goal, whyAbsent(name)));
        }
        if (isAgreed) {
            return Optional.of(promote(goal, learners.get(0)));
        }
        boolean isProposed =
                listedBy(members.voters()).contains(name) || listedBy(learners).contains(name);
        return isProposed
                ? Optional.of(blocked(
                        goal, "a majority of the voters must list it as a voter: " + describe(others, "it is not in")))
                : Optional.empty();
    }

    private Step promote(String goal, NodeId learner) {
        if (declinesToVote(learner)) {
            return blocked(goal, "its own list does not have it as a voter: restart it with the same list");
        }
        String reason = "it must catch up and stay healthy";
        return isHealthy(learner)
                ? due(goal, reason, new MembershipChange.Promote(learner), SETTLE_NANOS)
                : blocked(goal, reason);
    }

    private Step admit(String goal, List<NodeId> candidates) {
        if (candidates.size() > 1) {
            return blocked(goal, "several nodes without data have that name: stop all but one");
        }
        NodeId id = candidates.get(0);
        return named(id.name(), members.learners()).stream()
                .findFirst()
                .map(former -> due(goal, "it has lost its data as a learner", new MembershipChange.Remove(former), 0))
                .orElseGet(() -> due(
                        goal,
                        "it becomes a learner first",
                        new MembershipChange.AddLearner(id, joining.get(id)),
                        ADMISSION_NANOS));
    }

    private String whyAbsent(String name) {
        if (!named(name, members.removed()).isEmpty()) {
            return policy.readmitsRemoved()
                    ? "it was removed, and rejoins at its next start"
                    : "it was removed, and returns only with an empty data directory";
        }
        return named(name, lists.keySet()).isEmpty()
                ? "it is down or rejected, can't reach the leader, or lacks " + policy.names.follow
                : "it belongs to another cluster with the same ID, and joins only with an empty data directory";
    }

    private Optional<Step> remove(NodeId member) {
        List<NodeId> others = select(members.voters(), voter -> !voter.equals(member));
        List<NodeId> agreeing = select(notListing(member.name(), others), lists::containsKey);
        Predicate<NodeId> keepsIt = voter -> lists.get(voter).lists(member.name());
        if (members.isLearner(member)) {
            agreeing = select(agreeing, keepsIt.negate());
        } else if (!agreeing.isEmpty()
                && (declinesToVote(member) || agreeing.stream().anyMatch(keepsIt))) {
            return Optional.of(unlessObjected(
                    "demote " + member,
                    objectionToRemoval(member, others, agreeing),
                    new MembershipChange.Demote(member)));
        }
        boolean isDropped =
                agreeing.stream().anyMatch(voter -> lists.get(voter).dropped().contains(member.name()));
        // A running learner does no harm, and an operator may have added it.
        if (!isDropped || (members.isLearner(member) && !isSilent(member))) {
            return Optional.empty();
        }
        return Optional.of(unlessObjected(
                "remove " + member, objectionToRemoval(member, others, agreeing), new MembershipChange.Remove(member)));
    }

    private static Step unlessObjected(String goal, Optional<String> objection, MembershipChange change) {
        return objection
                .map(reason -> blocked(goal, reason))
                .orElseGet(() -> due(goal, "the lists must stay as they are", change, SETTLE_NANOS));
    }

    private Optional<String> objectionToRemoval(NodeId member, List<NodeId> others, List<NodeId> agreeing) {
        // Voters that leave too may never be restarted with the new list, so only those that stay must all agree.
        SortedSet<String> staying = listedBy(agreeing);
        staying.removeIf(name -> isMajority(notListing(name, agreeing).size(), agreeing));
        List<NodeId> awaited = select(others, voter -> !agreeing.contains(voter) && staying.contains(voter.name()));
        if (!awaited.isEmpty()) {
            return Optional.of(describe(awaited, "it is still in"));
        }
        if (!isMajority(agreeing.size(), others)) {
            return Optional.of("a majority of the other voters must agree: take fewer nodes off the list at a time");
        }
        if (isSilent(member)) {
            return Optional.empty();
        }
        if (members.voters().size() <= staying.size()) {
            return Optional.of("its replacement must vote first");
        }
        return isMajority(select(others, this::isHealthy).size(), others)
                ? Optional.empty()
                : Optional.of("the other voters have no healthy majority");
    }

    /** Why some voters do not count for a change. */
    private String describe(List<NodeId> voters, String relation) {
        List<String> reasons = new ArrayList<>();
        List<NodeId> known = select(voters, lists::containsKey);
        List<NodeId> unknown = select(voters, voter -> !lists.containsKey(voter));
        if (!known.isEmpty()) {
            reasons.add(relation + " " + policy.names.list + " of " + text(known));
        }
        if (!unknown.isEmpty()) {
            reasons.add(text(unknown) + " must run with " + policy.names.follow);
        }
        return String.join(", and ", reasons);
    }

    private List<NodeId> notListing(String name, List<NodeId> voters) {
        return select(
                voters,
                voter -> !lists.containsKey(voter) || !lists.get(voter).names().contains(name));
    }

    private SortedSet<String> listedBy(List<NodeId> voters) {
        return voters.stream()
                .filter(lists::containsKey)
                .flatMap(voter -> lists.get(voter).names().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isSilent(NodeId member) {
        return hasProgress(member, progress -> progress.silentMillis() >= SILENCE_MILLIS);
    }

    private boolean isHealthy(NodeId member) {
        return member.equals(leader.id()) || hasProgress(member, MemberProgress::caughtUp);
    }

    private boolean hasProgress(NodeId member, Predicate<MemberProgress> condition) {
        return leader.progress().stream()
                .anyMatch(progress -> progress.id().equals(member) && condition.test(progress));
    }

    private static boolean isMajority(int count, List<NodeId> voters) {
        return count > voters.size() / 2;
    }

    private static List<NodeId> named(String name, Collection<NodeId> ids) {
        return select(ids, id -> id.name().equals(name));
    }

    private static List<NodeId> select(Collection<NodeId> ids, Predicate<NodeId> condition) {
        return ids.stream().filter(condition).toList();
    }

    private static String text(List<NodeId> ids) {
        return String.join(", ", Announcement.namesOf(ids));
    }

    static Step blocked(String goal, String reason) {
        return new Step(goal, reason, Optional.empty(), 0);
    }

    private static Step due(String goal, String reason, MembershipChange change, long delayNanos) {
        return new Step(goal, reason, Optional.of(change), delayNanos);
    }
}
