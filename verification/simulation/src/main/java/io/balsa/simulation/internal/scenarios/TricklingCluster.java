package io.balsa.simulation.internal.scenarios;

import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.cluster.Clients;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.workloads.GreedyWorkload;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** A new cluster with large values and slow links. Its leaders must last without faults, and be safe with them. */
public final class TricklingCluster {
    private static final Set<Fault> FAULTS = EnumSet.of(
            Fault.PARTITION,
            Fault.ONE_WAY_CUT,
            Fault.KILL,
            Fault.POWER_LOSS,
            Fault.PAUSE,
            Fault.SUSPENSION,
            Fault.DISK_STALL,
            Fault.DRIFT,
            Fault.LEADER_TRANSFER,
            Fault.STRANDED_LEADER);

    /** A value takes one to three seconds over a link, which is up to six election timeouts. */
    private static final int MAX_VALUE_BYTES = 150_000;

    private static final long MIN_BYTES_PER_SECOND = 50_000;
    private static final long MAX_BYTES_PER_SECOND = 75_000;
    private static final long PHASE_NANOS = Duration.ofSeconds(8).toNanos();

    private final World world;
    private final Duration progressBound;
    private final Cluster cluster;
    private final GreedyWorkload workload = new GreedyWorkload(1, MAX_VALUE_BYTES);

    /** @param progressBound how long a healthy majority may take until it serves its clients */
    public TricklingCluster(World world, Duration progressBound) {
        this.world = world;
        this.progressBound = progressBound;
        SimulationOptions options = SimulationOptions.builder()
                .faults(FAULTS)
                .nodes(world.random("size").nextBoolean() ? 3 : 5)
                .build();
        this.cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(0));
    }

    public void play() {
        cluster.nodes().forEach(SimulatedNode::start);
        Clients clients = new Clients(cluster, workload);
        clients.begin();
        demandTransaction("at the start");
        limitLinks();

        int terms = cluster.ledger().terms();
        world.runUntil(world.nowNanos() + PHASE_NANOS);
        if (cluster.ledger().terms() != terms) {
            throw world.fail("stability", "slow frames have caused an election");
        }

        cluster.nemesis().begin(clients);
        world.runUntil(world.nowNanos() + PHASE_NANOS);
        cluster.nemesis().calm();
        cluster.network().mendAll();
        cluster.network().trickling().liftLimits();
        for (SimulatedNode node : cluster.nodes()) {
            node.resume();
            node.start();
        }
        demandTransaction("after the faults");
    }

    private void limitLinks() {
        SplittableRandom random = world.random("rates");
        for (SimulatedNode from : cluster.nodes()) {
            for (SimulatedNode to : cluster.nodes()) {
                long rate = random.nextLong(MIN_BYTES_PER_SECOND, MAX_BYTES_PER_SECOND);
                cluster.network().trickling().limit(from.index(), to.index(), rate);
            }
        }
    }

    private void demandTransaction(String when) {
        long before = workload.succeeded();
        world.demand(progressBound, () -> workload.succeeded() > before, when + ", no transaction succeeds");
    }
}
