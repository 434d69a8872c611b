package io.balsa.simulation.internal.checkers;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.simulation.internal.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The {@code Ledger}'s checks of elections: every leader has the votes of a majority. It counts majorities with code of
 * its own, not with that of the core.
 */
public final class Votes {
    private final World world;
    private final Map<Long, Map<NodeId, NodeId>> byTerm = new HashMap<>();
    private final Set<Long> decided = new HashSet<>();

    public Votes(World world) {
        this.world = world;
    }

    /** Called when a vote is on a disk. */
    public void saved(NodeId voter, HardState state) {
        state.votedFor().ifPresent(candidate -> byTerm.computeIfAbsent(state.term(), term -> new HashMap<>())
                .put(voter, candidate));
    }

    /**
     * Called when a server has become leader.
     *
     * @param before the configuration that was seen just before. If it has changed since, the server was elected by the
     *     earlier one
     */
    public void elected(NodeId leader, NodeStatus status, Configuration before) {
        if (!decided.add(status.term())) {
            return;
        }
        Map<NodeId, NodeId> votes = byTerm.getOrDefault(status.term(), Map.of());
        Predicate<NodeId> voted = voter -> voter.equals(leader) || leader.equals(votes.get(voter));
        if (!isMajority(status.configuration(), voted) && !isMajority(before, voted)) {
            throw world.fail(
                    "elected-by-majority",
                    String.format(
                            Locale.ROOT,
                            "%s leads term %d by the votes %s, which are not a majority of %s",
                            leader,
                            status.term(),
                            votes,
                            status.configuration()));
        }
    }

    /** Whether a condition holds for a majority of the voters; in a joint configuration, for both majorities. */
    public static boolean isMajority(Configuration configuration, Predicate<NodeId> condition) {
        return isMajority(configuration.voters(), condition)
                && (configuration.outgoingVoters().isEmpty() || isMajority(configuration.outgoingVoters(), condition));
    }

    private static boolean isMajority(List<NodeId> voters, Predicate<NodeId> condition) {
        return 2 * voters.stream().filter(condition).count() > voters.size();
    }
}
