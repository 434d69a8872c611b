package io.balsa.simulation.internal.scenarios;

import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.Workload;
import io.balsa.simulation.internal.cluster.Clients;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.Gates;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.workloads.GreedyWorkload;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** A new cluster behind {@link Gates}, whose leaders fail and change while they decide which commands may enter the log. */
public final class GatedCluster {
    private static final Set<Fault> FAULTS = EnumSet.of(
            Fault.PARTITION,
            Fault.CLOG,
            Fault.KILL,
            Fault.POWER_LOSS,
            Fault.PAUSE,
            Fault.DISK_STALL,
            Fault.LEADER_TRANSFER,
            Fault.SHORT_REIGN,
            Fault.STRANDED_LEADER,
            Fault.CLIENT_PAUSE,
            Fault.CLIENT_KILL);

    /** After a rejection a session resends its commands gradually, so it takes many sessions to flood a leader. */
    private static final int MANY_SESSIONS = 12;

    private static final int FEW_SESSIONS = 3;
    private static final int LARGE_VALUE_BYTES = 200_000;
    private static final int SMALL_VALUE_BYTES = 16;
    private static final long MILLI = 1_000_000;
    private static final long PHASE_NANOS = 4_000 * MILLI;

    private final World world;
    private final Duration progressBound;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final Gates gates;

    /** @param progressBound how long a healthy majority may take until it serves its clients */
    public GatedCluster(World world, Duration progressBound) {
        this.world = world;
        this.progressBound = progressBound;
        this.random = world.random("gated cluster");
        SimulationOptions options =
                SimulationOptions.builder().faults(FAULTS).nodes(3).build();
        this.cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(0));
        this.gates = new Gates(world, world.random("generation ids"));
        cluster.useGates(gates);
    }

    /** Lets clients ask for several times the memory that the servers have. Transactions must still succeed afterwards. */
    public void fillState() {
        GreedyWorkload workload = new GreedyWorkload(MANY_SESSIONS, LARGE_VALUE_BYTES);
        Clients clients = begin(workload);
        injectFaults(clients);
        demandTransaction(workload, "after the faults");
    }

    /** Upgrades the last server of a cluster, and later starts one with the older version. The other two must go on without it. */
    public void mixVersions() {
        SimulatedNode last = anyNode();
        gates.install(last, true);
        GreedyWorkload workload = new GreedyWorkload(FEW_SESSIONS, SMALL_VALUE_BYTES);
        Clients clients = begin(workload);
        world.after(random.nextLong(PHASE_NANOS), () -> restart(last, false));
        injectFaults(clients);
        demandTransaction(workload, "after the faults");

        restart(anyNode(), true);
        world.runUntil(world.nowNanos() + random.nextLong(PHASE_NANOS / 2));
        // It may be the leader, or the next one. Either must know from its own data what the cluster uses.
        SimulatedNode other = anyNode();
        other.kill();
        other.start();
        demandTransaction(workload, "after a server was started with the older version");
    }

    private Clients begin(Workload workload) {
        cluster.nodes().forEach(SimulatedNode::start);
        Clients clients = new Clients(cluster, workload);
        clients.begin();
        return clients;
    }

    private void injectFaults(Clients clients) {
        cluster.nemesis().begin(clients);
        world.runUntil(world.nowNanos() + PHASE_NANOS);
        cluster.nemesis().calm();
        cluster.network().mendAll();
        clients.heal();
        for (SimulatedNode node : cluster.nodes()) {
            node.resume();
            node.start();
        }
    }

    private void restart(SimulatedNode node, boolean isOlder) {
        node.kill();
        gates.install(node, isOlder);
        cluster.nemesis().note(node + " gets the " + (isOlder ? "older" : "current") + " version");
        node.start();
    }

    private void demandTransaction(Workload workload, String when) {
        long before = workload.succeeded();
        world.demand(progressBound, () -> workload.succeeded() > before, when + ", no transaction succeeds");
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }
}
