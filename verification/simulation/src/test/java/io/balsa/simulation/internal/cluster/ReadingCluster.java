package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Simulated voters and a learner that replicate a counter, for callers that run on the members themselves. */
final class ReadingCluster {
    static final long MILLI = 1_000_000;
    static final ClientRequest WRITE = new ClientRequest.Propose(new byte[1]);

    final World world;
    final Cluster cluster;
    private final long seed;

    ReadingCluster(long seed, int voters, long delayNanos, long syncNanos, int replayPerMille) {
        this(seed, voters, delayNanos, syncNanos, replayPerMille, 0);
    }

    /** @param drift see {@link FaultPlan#drift} */
    ReadingCluster(long seed, int voters, long delayNanos, long syncNanos, int replayPerMille, double drift) {
        this(seed, voters, delayNanos, syncNanos, replayPerMille, drift, CounterMachine::new);
    }

    ReadingCluster(
            long seed,
            int voters,
            long delayNanos,
            long syncNanos,
            int replayPerMille,
            double drift,
            Supplier<CounterMachine> counters) {
        this.seed = seed;
        world = new World(seed, new Trace(0, Optional.empty()));
        cluster = new Cluster(
                world,
                SimulationOptions.builder().stateMachine(counters).build(),
                new FaultPlan(
                        voters,
                        1,
                        0,
                        Set.of(),
                        delayNanos,
                        0,
                        replayPerMille,
                        MILLI,
                        drift,
                        0,
                        syncNanos,
                        100_000,
                        10,
                        1 << 20,
                        false));
    }

    static ClientRequest read(ReadConsistency consistency) {
        return new ClientRequest.Read(consistency, 0, new byte[0], 1_000);
    }

    static void submit(SimulatedNode node, ClientRequest request) {
        CompletableFuture<?> unused = node.submit(request);
    }

    void start() {
        cluster.nodes().forEach(SimulatedNode::start);
        pass(5_000);
        cluster.install(Optional.empty()).start();
        submit(
                leader(),
                new ClientRequest.ChangeMembership(
                        new MembershipChange.AddLearner(learner().id(), "")));
        pass(2_000);
    }

    /** Starts the cluster, and plays a scenario that returns its number of operations. */
    SimulationResult run(LongSupplier scenario) {
        long operations = 0;
        try {
            start();
            operations = scenario.getAsLong();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        Ledger ledger = cluster.ledger();
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                ledger.committedEntries(),
                ledger.terms(),
                operations,
                Map.of(),
                Map.of(),
                List.of());
    }

    SimulatedNode leader() {
        return cluster.nodes().stream()
                .filter(node -> node.status().orElseThrow().role() == Role.LEADER)
                .findFirst()
                .orElseThrow(() -> world.fail("liveness", "no server leads"));
    }

    SimulatedNode learner() {
        return cluster.nodes().get(cluster.firstVoters().size());
    }

    /** The initial voters but the leader. */
    List<SimulatedNode> followers() {
        return cluster.firstVoters().stream()
                .map(cluster::node)
                .filter(node -> node != leader())
                .toList();
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    void await(BooleanSupplier condition, String otherwise) {
        world.demand(Duration.ofSeconds(20), condition, otherwise);
    }
}
