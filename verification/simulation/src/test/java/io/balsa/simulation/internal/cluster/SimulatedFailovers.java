package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static io.balsa.simulation.internal.cluster.ReadingCluster.WRITE;
import static io.balsa.simulation.internal.cluster.ReadingCluster.submit;

import io.balsa.raft.core.Role;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Resets the connections to a live leader whose lease rests on a bare quorum, while all other voters are ready to elect.
 * The clocks differ by almost the 10% that leases allow. The {@link Ledger} checks that no lease outlasts the next
 * leader's first commit.
 */
public final class SimulatedFailovers {
    private static final long DELAY_MILLIS = 2;
    private static final double DRIFT = 0.047;
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);

    private enum Reset {
        AT_THE_CUT,
        /** The leader is heard for a while after the reset. */
        BEFORE_THE_CUT,
        /** The leader does not learn that its quorum has restarted with a shorter timeout. */
        AFTER_A_RESTART,
        /** The voters outside the quorum have a shorter timeout, and so ask for votes often. */
        BESIDE_SHORT_TIMEOUTS
    }

    private final ReadingCluster group;
    private final SimulatedNetwork network;
    private final SplittableRandom random;
    private final SimulatedNode leader;
    /** These voters form a quorum with the leader. */
    private final List<SimulatedNode> supporters;

    private final List<SimulatedNode> outsiders;

    private SimulatedFailovers(ReadingCluster group) {
        this.group = group;
        network = group.cluster.network();
        random = group.world.random("failovers");
        leader = group.leader();
        List<SimulatedNode> followers = group.followers();
        supporters = followers.subList(0, followers.size() / 2);
        outsiders = followers.subList(followers.size() / 2, followers.size());
    }

    /** Runs a seed. Any 8 consecutive seeds have each kind of reset with three and five voters. */
    public static SimulationResult run(long seed) {
        int voters = Math.floorMod(seed, 8) < 4 ? 3 : 5;
        ReadingCluster group = new ReadingCluster(seed, voters, DELAY_MILLIS * MILLI, MILLI, 0, DRIFT);
        try {
            group.cluster.network().removeJitter();
            group.cluster.nodes().forEach(node -> node.restartWith(LONG_TIMEOUT));
            group.start();
            new SimulatedFailovers(group).play(Reset.values()[Math.floorMod(seed, Reset.values().length)]);
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        World world = group.world;
        Ledger ledger = group.cluster.ledger();
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                ledger.committedEntries(),
                ledger.terms(),
                0,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play(Reset reset) {
        submit(leader, WRITE);
        group.pass(100);
        outsiders.forEach(this::cutFromLeader);
        if (reset == Reset.BESIDE_SHORT_TIMEOUTS) {
            outsiders.forEach(node -> node.restartWith(SHORT_TIMEOUT));
        }
        group.pass(2_000 + random.nextInt(1_000));
        if (reset == Reset.AFTER_A_RESTART) {
            restartSupportersUnnoticed();
        }
        supporters.forEach(node -> node.loseConnectionTo(leader));
        if (reset == Reset.BEFORE_THE_CUT) {
            group.pass(500 + random.nextInt(400));
        }
        supporters.forEach(this::cutFromLeader);
        if (!leader.hasReadLease()) {
            throw group.world.fail("stability", leader + " has lost its lease before the cut");
        }
        long committed = group.cluster.ledger().committedEntries();
        group.await(
                () -> group.cluster.ledger().committedEntries() > committed
                        && leader.status().orElseThrow().role() != Role.LEADER,
                "no voter has replaced " + leader);
    }

    private void restartSupportersUnnoticed() {
        supporters.forEach(node -> node.restartWith(SHORT_TIMEOUT));
        // The last message of the handshake leaves after two delays.
        group.pass(2 * DELAY_MILLIS + 1);
        supporters.forEach(node -> network.cut(node.index(), leader.index()));
        group.await(
                () -> supporters.stream().allMatch(node -> node.leader().isPresent()),
                "a restarted voter found no leader");
    }

    private void cutFromLeader(SimulatedNode node) {
        network.cut(leader.index(), node.index());
        network.cut(node.index(), leader.index());
    }
}
