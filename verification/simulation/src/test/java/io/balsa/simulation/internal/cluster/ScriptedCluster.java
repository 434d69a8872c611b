package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Simulated servers without clients or random faults. A test injects the faults, and the usual invariants are checked. */
final class ScriptedCluster {
    private static final int SPARES = 2;
    private static final long DELAY_NANOS = 1_000_000;

    final Cluster cluster;
    private final World world;

    ScriptedCluster() {
        this(3, 1);
    }

    ScriptedCluster(int servers, long seed) {
        world = new World(seed, new Trace(0, Optional.empty()));
        FaultPlan plan = new FaultPlan(
                servers,
                SPARES,
                0,
                Set.of(),
                DELAY_NANOS,
                0,
                0,
                DELAY_NANOS,
                0,
                0,
                DELAY_NANOS,
                1_000,
                10,
                1 << 20,
                false);
        cluster = new Cluster(world, SimulationOptions.defaults(), plan);
        cluster.nodes().forEach(SimulatedNode::start);
        settle();
    }

    SimulatedNode node(int index) {
        return cluster.nodes().get(index);
    }

    /** Runs long enough for handshakes, an election and a membership change. */
    void settle() {
        world.runUntil(world.nowNanos() + TimeUnit.SECONDS.toNanos(5));
    }

    /** Stops a server, copies its directory, and starts it again. */
    SimulatedNode.Copy copy(SimulatedNode node) {
        node.kill();
        SimulatedNode.Copy copy = node.copyDirectory();
        node.start();
        settle();
        return copy;
    }

    /** Replaces a voter by a new server. */
    void replace(SimulatedNode voter) {
        SimulatedNode spare = cluster.install(Optional.empty());
        spare.start();
        change(new MembershipChange.AddLearner(spare.id(), ""));
        change(new MembershipChange.Replace(voter.id(), spare.id()));
        assertThat(cluster.ledger().configuration().voters())
                .contains(spare.id())
                .doesNotContain(voter.id());
    }

    void change(MembershipChange change) {
        for (SimulatedNode node : cluster.nodes()) {
            CompletableFuture<?> unused = node.submit(new ClientRequest.ChangeMembership(change));
        }
        settle();
    }
}
