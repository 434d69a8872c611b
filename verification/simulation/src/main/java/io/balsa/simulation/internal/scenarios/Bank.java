package io.balsa.simulation.internal.scenarios;

import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.history.Limits;
import io.balsa.simulation.history.LinearizabilityChecker;
import io.balsa.simulation.history.Verdict;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.history.TransactionModel;
import io.balsa.simulation.internal.workloads.CoordinationWorkload;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Moves money between accounts in three clusters, while their servers fail and clients die at any step. Each reader of all accounts sees the same sum,
 * and in the end nothing is locked.
 */
public final class Bank {
    /** Each cluster has faults of its own. The bank ends its clients by itself. */
    private static final Set<Fault> FAULTS = EnumSet.of(
            Fault.LOSS,
            Fault.PARTITION,
            Fault.ONE_WAY_CUT,
            Fault.CLOG,
            Fault.KILL,
            Fault.POWER_LOSS,
            Fault.RESTART_OF_ALL,
            Fault.PAUSE,
            Fault.LEADER_TRANSFER,
            Fault.SHORT_REIGN,
            Fault.DRIFT);

    private static final List<String> GROUPS = List.of("a", "b", "c");
    private static final int CLIENTS = 2;
    private static final long MILLI = 1_000_000;
    private static final long CHAOS_NANOS = 30_000 * MILLI;
    private static final long LOOK_EVERY_NANOS = 100 * MILLI;
    /** What is left behind is finished some seconds after its client has died. */
    private static final long LONGEST_END_NANOS = 30_000 * MILLI;

    private static final Limits LIMITS = new Limits(Duration.ofSeconds(5), 200_000);

    private final World world;
    private final Map<String, Cluster> clusters = new TreeMap<>();
    private final HistoryRecorder history;
    private final List<BankClient> clients = new ArrayList<>();
    private boolean isCalm;

    public Bank(World world) {
        this.world = world;
        this.history = new HistoryRecorder(world::nowNanos);
        SimulationOptions options =
                SimulationOptions.builder().faults(FAULTS).nodes(3).build();
        for (String group : GROUPS) {
            world.enter("bank " + group);
            clusters.put(group, new Cluster(world, options, FaultPlan.draw(world.random("plan"), options)));
        }
        world.enter("bank");
    }

    World world() {
        return world;
    }

    Map<String, Cluster> clusters() {
        return clusters;
    }

    HistoryRecorder history() {
        return history;
    }

    boolean isCalm() {
        return isCalm;
    }

    public void play() {
        for (Cluster cluster : clusters.values()) {
            cluster.nodes().forEach(SimulatedNode::start);
            cluster.nemesis().begin();
        }
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new BankClient(this, i));
            clients.get(i).begin();
        }
        world.runUntil(world.nowNanos() + CHAOS_NANOS);
        heal();
        long deadline = world.nowNanos() + LONGEST_END_NANOS;
        while (!clients.stream().allMatch(BankClient::foundNothingLocked)) {
            if (world.nowNanos() >= deadline) {
                throw world.fail(
                        "bank", "after " + LONGEST_END_NANOS / MILLI + " ms without faults, something is still locked");
            }
            world.runUntil(world.nowNanos() + LOOK_EVERY_NANOS);
        }
        clients.forEach(BankClient::end);
        Verdict verdict = new LinearizabilityChecker(LIMITS).check(new TransactionModel(), history.history());
        verdict.counterexample().ifPresent(found -> {
            throw world.fail("bank", CoordinationWorkload.describe(found));
        });
    }

    private void heal() {
        isCalm = true;
        for (Cluster cluster : clusters.values()) {
            cluster.nemesis().calm();
            cluster.network().calm();
            cluster.network().mendAll();
            cluster.nodes().forEach(node -> {
                node.resume();
                node.start();
            });
        }
    }
}
