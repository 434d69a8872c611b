package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Counts majorities, as pure functions. A joint configuration needs a majority of the old and of the new voters (section 6).
 */
public final class Quorum {
    private Quorum() {}

    /** The result of an election, as far as the votes so far decide it. */
    public enum Verdict {
        WON,
        LOST,
        /** The votes that are missing decide the election. */
        PENDING
    }

    /** The smallest majority of a number of voters. */
    public static int majority(int voters) {
        Invariant.check(voters > 0, "a group has voters");
        return voters / 2 + 1;
    }

    /**
     * The largest value that a majority has reached; in a joint configuration, both majorities. For match indexes this is
     * the index that is stored on a majority (section 5.3), for confirmation rounds the round that a majority has echoed.
     *
     * @param reached returns the value that a voter has reached
     */
    public static long reachedByMajority(Configuration configuration, ToLongFunction<NodeId> reached) {
        long byNew = reachedByMajority(configuration.voters(), reached);
        return configuration.isJoint()
                ? Math.min(byNew, reachedByMajority(configuration.outgoingVoters(), reached))
                : byNew;
    }

    private static long reachedByMajority(List<NodeId> voters, ToLongFunction<NodeId> reached) {
        // Sorted by insertion: there are few voters, and this runs for each response and each tick of every group.
        long[] values = new long[voters.size()];
        for (int i = 0; i < values.length; i++) {
            long value = reached.applyAsLong(voters.get(i));
            int place = i;
            while (place > 0 && values[place - 1] > value) {
                values[place] = values[place - 1];
                place--;
            }
            values[place] = value;
        }
        return values[values.length - majority(values.length)];
    }

    /** Whether two servers include a majority of the voters; in a joint configuration, both majorities. */
    static boolean isFormedBy(Configuration configuration, NodeId one, NodeId other) {
        return reachedByMajority(configuration, voter -> voter.equals(one) || voter.equals(other) ? 1 : 0) == 1;
    }

    /**
     * Counts votes. In a joint configuration, a candidate needs both majorities.
     *
     * @param granted the answers so far; answers of servers that are not voters do not count
     */
    public static Verdict verdict(Configuration configuration, Map<NodeId, Boolean> granted) {
        Verdict byNew = verdict(configuration.voters(), granted);
        if (!configuration.isJoint() || byNew == Verdict.LOST) {
            return byNew;
        }
        Verdict byOld = verdict(configuration.outgoingVoters(), granted);
        return byNew == Verdict.WON || byOld == Verdict.LOST ? byOld : byNew;
    }

    private static Verdict verdict(List<NodeId> voters, Map<NodeId, Boolean> granted) {
        int yes = 0;
        int no = 0;
        for (NodeId voter : voters) {
            Boolean vote = granted.get(voter);
            if (vote != null) {
                yes += vote ? 1 : 0;
                no += vote ? 0 : 1;
            }
        }
        if (yes >= majority(voters.size())) {
            return Verdict.WON;
        }
        return voters.size() - no < majority(voters.size()) ? Verdict.LOST : Verdict.PENDING;
    }
}
