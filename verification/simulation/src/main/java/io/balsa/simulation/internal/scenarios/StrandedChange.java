package io.balsa.simulation.internal.scenarios;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Leaves the servers of a new cluster with different ideas of who votes, and then demands that a majority of them elects and commits.
 *
 * <p>A membership change reaches at most one other server before its leader fails, and so do the first entries of the next leaders. Among
 * random faults, such a state is rare, and the next restart ends it before a check of liveness begins.
 */
public final class StrandedChange {
    private static final int CLUSTERS = 4;
    private static final List<Integer> VOTERS = List.of(2, 3, 3, 3, 4, 5);
    private static final int MAX_SUCCESSORS = 2;
    private static final long MILLI = 1_000_000;
    /** Long enough for an entry to reach a server's disk, and too short for an election. */
    private static final long REIGN_NANOS = 250 * MILLI;

    private static final long ELECTION_NANOS = 3_000 * MILLI;

    private final World world;
    private final Duration progressBound;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final List<SimulatedNode> failedLeaders = new ArrayList<>();

    private StrandedChange(World world, Duration progressBound) {
        this.world = world;
        this.progressBound = progressBound;
        this.random = world.random("stranded change");
        SimulationOptions options =
                SimulationOptions.builder().faults(Set.of()).nodes(one(VOTERS)).build();
        this.cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(1));
    }

    /**
     * Runs the scenario.
     *
     * @param progressBound how long a healthy majority may take until it commits
     */
    public static void playSeveral(World world, Duration progressBound) {
        for (int i = 0; i < CLUSTERS; i++) {
            world.clear();
            world.enter("stranded change " + i);
            new StrandedChange(world, progressBound).play();
        }
    }

    private void play() {
        cluster.nodes().forEach(SimulatedNode::start);
        demand(this::isInSync, "the first servers do not agree");
        SimulatedNode learner = cluster.install(Optional.empty());
        learner.start();
        request(new MembershipChange.AddLearner(learner.id(), ""));
        demand(this::isInSync, "the learner does not catch up");
        world.runUntil(world.nowNanos() + REIGN_NANOS);

        leader().ifPresent(leader -> {
            strand(leader, random.nextInt(3) == 0);
            request(drawChange(learner.id()));
        });
        strandSuccessors(random.nextInt(1, MAX_SUCCESSORS + 1));
        demandCommit();
    }

    private MembershipChange drawChange(NodeId learner) {
        return switch (random.nextInt(4)) {
            case 0 -> new MembershipChange.Remove(one(cluster.firstVoters()));
            case 1 -> new MembershipChange.Replace(one(cluster.firstVoters()), learner);
            default -> new MembershipChange.Promote(learner);
        };
    }

    private void request(MembershipChange change) {
        cluster.nemesis().note(change.toString());
        leader().ifPresent(leader -> {
            CompletableFuture<?> unused = leader.submit(new ClientRequest.ChangeMembership(change));
        });
    }

    /** Lets a leader reach one other server, or none, and kills it a moment later. */
    private void strand(SimulatedNode leader, boolean reachesOne) {
        List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
        others.removeIf(node -> node == leader || node.isDown());
        if (reachesOne && !others.isEmpty()) {
            others.remove(one(others));
        }
        cluster.nemesis().note("no message gets from " + leader + " to " + others);
        others.forEach(other -> cluster.network().cut(leader.index(), other.index()));
        failedLeaders.add(leader);
        world.after(REIGN_NANOS, leader::kill);
    }

    private void strandSuccessors(int successors) {
        cluster.ledger().onLeader(leader -> strand(leader, true));
        for (int i = 0; i < successors; i++) {
            int before = failedLeaders.size();
            world.run(world.nowNanos() + ELECTION_NANOS, () -> failedLeaders.size() > before);
            world.runUntil(world.nowNanos() + REIGN_NANOS);
            if (i + 1 < successors && !failedLeaders.isEmpty()) {
                // Without it, too few voters might be left for another election.
                revive(failedLeaders.get(0));
            }
        }
        cluster.ledger().onLeader(leader -> {});
        world.runUntil(world.nowNanos() + REIGN_NANOS);
    }

    private void revive(SimulatedNode node) {
        cluster.nodes().forEach(other -> cluster.network().mend(node.index(), other.index()));
        node.start();
    }

    /** The last leader stays down if a majority can do without it: it has the latest log, and would simply win. */
    private void demandCommit() {
        List<SimulatedNode> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, new Random(random.nextLong()));
        order.sort(Comparator.comparing(node -> node == failedLeaders.get(failedLeaders.size() - 1)));
        List<SimulatedNode> majority = cluster.administrator().firstMajority(order);
        // All restart, so that any commit is that of a new election.
        cluster.nodes().forEach(SimulatedNode::kill);
        cluster.nemesis().note("the faults end for " + majority);
        majority.forEach(this::revive);
        long committed = cluster.ledger().committedEntries();
        demand(() -> cluster.ledger().committedEntries() > committed, majority + " are a majority, but commit nothing");
    }

    private boolean isInSync() {
        long committed = cluster.ledger().committedEntries();
        return committed > 0
                && cluster.nodes().stream()
                        .allMatch(node -> node.status().orElseThrow().lastApplied() == committed);
    }

    private Optional<SimulatedNode> leader() {
        return cluster.nodes().stream()
                .filter(node -> node.status()
                        .filter(status -> status.role() == Role.LEADER)
                        .isPresent())
                .findFirst();
    }

    private void demand(BooleanSupplier condition, String otherwise) {
        world.demand(progressBound, condition, otherwise);
    }

    private <T> T one(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
