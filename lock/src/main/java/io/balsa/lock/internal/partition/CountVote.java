package io.balsa.lock.internal.partition;

import java.util.Collection;
import java.util.Optional;

/**
 * Decides the number of partitions. It is stored beside the plan, whose format has no place for it.
 *
 * <p>The instances that are present may be only the first after an outage. So their unanimity is final only if they are at least two, and a majority
 * of the electorate. Otherwise the change is provisional, and reverted if the others return. A minority also has to wait for it.
 *
 * @param count the number in effect
 * @param agreed the number of the last final decision. It differs from the count after a resize, which a restart must not revert
 * @param electorate the most instances that have asked for the agreed number since all last did
 * @param fallback the count before a provisional change, or 0
 */
record CountVote(int count, int agreed, int electorate, int fallback) {
    /**
     * There must be an active member.
     *
     * @param hasWaited whether a minority may decide
     */
    static CountVote next(GroupState state, boolean hasWaited) {
        Collection<Member> members = Plan.membersOf(state).values();
        int oldest =
                state.members().get(state.active().values().iterator().next()).count();
        CountVote last = state.plan()
                .map(plan -> behind(plan, state.vote()))
                .orElseGet(() -> new CountVote(oldest, oldest, 0, 0));
        int present = members.size();
        int loyal = votes(members, last.agreed);
        int electorate = loyal == present ? present : Math.max(loyal, last.electorate);
        boolean isUnanimous = votes(members, oldest) == present;
        if (state.requestedCount().isPresent()) {
            return new CountVote(state.requestedCount().get(), isUnanimous ? oldest : last.agreed, electorate, 0);
        }
        if (isUnanimous && loyal == 0) {
            boolean isMajority = 2 * present > electorate;
            if (isMajority && present > 1) {
                return new CountVote(oldest, oldest, present, 0);
            }
            if (isMajority || hasWaited) {
                return last.provisionally(oldest);
            }
        }
        // A tie drops no partition.
        boolean reverts =
                last.fallback > 0 && (2 * loyal > present || (2 * loyal == present && last.fallback > last.count));
        return reverts
                ? new CountVote(last.fallback, last.agreed, electorate, 0)
                : new CountVote(last.count, last.agreed, electorate, last.fallback);
    }

    /** A stored plan may have no vote of its own, and then implies one. */
    private static CountVote behind(Plan plan, Optional<CountVote> stored) {
        return stored.filter(vote -> vote.count == plan.count() && vote.agreed == plan.agreed())
                .orElseGet(() -> new CountVote(
                        plan.count(), plan.agreed(), votes(plan.members().values(), plan.agreed()), 0));
    }

    private CountVote provisionally(int next) {
        return new CountVote(next, agreed, electorate, fallback == 0 ? count : fallback);
    }

    private static int votes(Collection<Member> members, int count) {
        return (int) members.stream().filter(member -> member.count() == count).count();
    }

    /** @throws IllegalArgumentException if the text is malformed */
    static CountVote parse(String text) {
        String[] fields = GroupState.fields(text, 4);
        CountVote vote = new CountVote(
                Integer.parseInt(fields[0]),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]));
        if (!GroupKeys.isCount(vote.count)
                || !GroupKeys.isCount(vote.agreed)
                || (vote.fallback != 0 && !GroupKeys.isCount(vote.fallback))) {
            throw new IllegalArgumentException("a count is out of range");
        }
        return vote;
    }

    String text() {
        return count + " " + agreed + " " + electorate + " " + fallback;
    }
}
