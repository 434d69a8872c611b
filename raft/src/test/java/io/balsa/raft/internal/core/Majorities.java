package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;

/**
 * Which sets of servers are majorities at one moment of a {@link MembershipHistory}, although the servers may disagree on the
 * configuration. A set is an integer with one bit per server, in the order of their ids.
 *
 * <p>A set is a majority if Raft's rules for votes would let one of its servers win: the servers of the set whose logs are no
 * more up-to-date than the candidate's are a quorum of the latest configuration in the candidate's log. The candidate need not
 * be a voter, but its removal must not be committed.
 *
 * <p>This includes every set that has a quorum of the configuration in its most up-to-date log. In any other set, only a
 * removed server could win. The definition uses neither {@link Quorum} nor {@link Election}.
 */
final class Majorities {
    /**
     * What one server knows.
     *
     * @param notAhead the servers whose logs are no more up-to-date than its own
     * @param traits the other facts on which its part in an election depends, as a number
     */
    private record View(int voters, int outgoing, int removed, int notAhead, boolean isCandidate, long traits) {}

    private final List<CoreServer> servers;
    private final View[] views;

    Majorities(MembershipHistory history) {
        servers = history.servers();
        List<NodeId> removed = history.checker().committedConfiguration().removed();
        views = new View[servers.size()];
        for (int i = 0; i < views.length; i++) {
            CoreServer server = servers.get(i);
            if (server.isUp()) {
                Configuration group = server.core().configuration();
                views[i] = new View(
                        setOf(group.voters()),
                        setOf(group.outgoingVoters()),
                        setOf(group.removed()),
                        notAhead(server),
                        !removed.contains(server.id()),
                        traitsOf(server));
            }
        }
    }

    private int setOf(List<NodeId> ids) {
        int set = 0;
        for (int i = 0; i < servers.size(); i++) {
            set |= ids.contains(servers.get(i).id()) ? 1 << i : 0;
        }
        return set;
    }

    private int notAhead(CoreServer server) {
        int set = 0;
        for (int i = 0; i < servers.size(); i++) {
            CoreServer other = servers.get(i);
            int byTerm = Long.compare(server.termAt(server.logLastIndex()), other.termAt(other.logLastIndex()));
            set |= byTerm > 0 || (byTerm == 0 && server.logLastIndex() >= other.logLastIndex()) ? 1 << i : 0;
        }
        return set;
    }

    private static long traitsOf(CoreServer server) {
        RaftCore core = server.core();
        Configuration group = core.configuration();
        return (server.isLeader() ? 1 : 0)
                + (core.lastIndex() > core.commitIndex() ? 2 : 0)
                + (group.isLearner(server.id()) ? 4 : 0)
                + (group.equals(core.transportConfiguration()) ? 8 : 0)
                + 16L * group.voters().size()
                + 256L * group.outgoingVoters().size();
    }

    /** @param set running servers */
    boolean contains(int set) {
        for (int i = 0; i < views.length; i++) {
            View view = views[i];
            if (bit(set, i) == 1
                    && view.isCandidate
                    && isQuorum(set & view.notAhead, view.voters)
                    && (view.outgoing == 0 || isQuorum(set & view.notAhead, view.outgoing))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isQuorum(int votes, int voters) {
        return 2 * Integer.bitCount(votes & voters) > Integer.bitCount(voters);
    }

    /**
     * A hash of the traits of a set's servers, the order of their logs, and what each takes the others for. Sets of one shape
     * differ in names, terms, indexes, timers, snapshots and messages in flight.
     */
    long shapeOf(int set) {
        long shape = 0;
        for (int i = 0; i < views.length; i++) {
            if (bit(set, i) == 1) {
                View view = views[i];
                long relations = view.traits;
                for (int j = 0; j < views.length; j++) {
                    if (bit(set, j) == 1) {
                        relations += mix(32 * views[j].traits
                                + 16 * bit(1 << i, j)
                                + 8 * bit(view.voters, j)
                                + 4 * bit(view.outgoing, j)
                                + 2 * bit(view.removed, j)
                                + bit(view.notAhead, j));
                    }
                }
                shape += mix(relations);
            }
        }
        return shape;
    }

    private static long bit(int set, int server) {
        return (set >> server) & 1;
    }

    private static long mix(long value) {
        long product = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 29);
    }
}
