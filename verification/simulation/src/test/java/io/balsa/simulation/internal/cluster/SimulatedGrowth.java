package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A cluster grows by two servers that have the whole list, and were not told to join. The usual invariants would show a second cluster. */
public final class SimulatedGrowth {
    private static final int STEPS = 80;

    private SimulatedGrowth() {}

    /** Grows from one server to three for odd seeds, and from three to five for even ones. */
    public static SimulationResult run(long seed) {
        ScriptedCluster script = new ScriptedCluster(seed % 2 == 1 ? 1 : 3, seed);
        World world = script.cluster.world();
        try {
            grow(script);
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                script.cluster.ledger().committedEntries(),
                0,
                0,
                Map.of(),
                Map.of(),
                List.of());
    }

    /** The members lose power as soon as the new servers take part, so that these may have none of the log yet. */
    private static void failAfterHandshakes(ScriptedCluster script) {
        Cluster cluster = script.cluster;
        cluster.nodes().forEach(SimulatedNode::start);
        cluster.world()
                .demand(
                        Duration.ofSeconds(5),
                        () -> cluster.nodes().stream()
                                .allMatch(node ->
                                        node.status().orElseThrow().exclusion().isEmpty()),
                        "servers that were added do not take part");
        cluster.firstVoters().forEach(id -> cluster.node(id).losePower());
        script.settle();
    }

    private static void grow(ScriptedCluster script) {
        Cluster cluster = script.cluster;
        List<NodeId> added = List.of(
                cluster.install(Optional.empty()).id(),
                cluster.install(Optional.empty()).id());
        List<NodeId> all = cluster.nodes().stream().map(SimulatedNode::id).toList();
        cluster.lists().rollOut(Configuration.of(all));
        List<MembershipChange> changes = List.of(
                new MembershipChange.AddLearner(added.get(0), ""),
                new MembershipChange.AddLearner(added.get(1), ""),
                new MembershipChange.Promote(added.get(0)),
                new MembershipChange.Promote(added.get(1)));

        World world = cluster.world();
        SplittableRandom random = world.random("growth");
        if (random.nextBoolean()) {
            changes.subList(0, added.size()).forEach(script::change);
            failAfterHandshakes(script);
        }
        for (int step = 0; step < STEPS; step++) {
            SimulatedNode node = script.node(random.nextInt(all.size()));
            switch (random.nextInt(4)) {
                case 0 -> node.losePower();
                case 1 -> cluster.nodes().forEach(SimulatedNode::start);
                default -> {
                    CompletableFuture<?> unused = node.submit(
                            new ClientRequest.ChangeMembership(changes.get(random.nextInt(changes.size()))));
                }
            }
            // From within a handshake to beyond an election.
            world.runUntil(world.nowNanos() + (1_000_000L << random.nextInt(12)));
        }

        cluster.nodes().forEach(SimulatedNode::start);
        script.settle();
        changes.forEach(script::change);
        world.demand(
                Duration.ofSeconds(5),
                () -> cluster.nodes().stream().allMatch(node -> node.status()
                        .orElseThrow()
                        .configuration()
                        .voters()
                        .equals(all)),
                "the new servers do not become voters");
    }
}
