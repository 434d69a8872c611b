package io.balsa.simulation.planted;

import io.balsa.raft.internal.hosts.placement.SimulatedMemberLists;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulatedGroupRestores;
import io.balsa.simulation.SimulatedGroups;
import io.balsa.simulation.SimulatedIdleGroups;
import io.balsa.simulation.SimulatedRestores;
import io.balsa.simulation.SimulatedRosters;
import io.balsa.simulation.SimulatedSickness;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Simulator;
import io.balsa.simulation.Violation;
import io.balsa.simulation.internal.cluster.SimulatedAgreement;
import io.balsa.simulation.internal.cluster.SimulatedDeadlines;
import io.balsa.simulation.internal.cluster.SimulatedFailovers;
import io.balsa.simulation.internal.cluster.SimulatedGrowth;
import io.balsa.simulation.internal.cluster.SimulatedLeaderCommands;
import io.balsa.simulation.internal.cluster.SimulatedPartitions;
import io.balsa.simulation.internal.cluster.SimulatedReadBatches;
import io.balsa.simulation.internal.cluster.SimulatedReads;
import io.balsa.simulation.internal.cluster.SimulatedRollouts;
import io.balsa.simulation.internal.cluster.SimulatedStores;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs seeds, several at a time, until one of them breaks an invariant. */
final class BugSearch {
    /** A seed that breaks an invariant. */
    record Finding(long seed, Violation violation) {}

    private final LongFunction<SimulationResult> simulation;

    /** @param faults the kinds of faults from which each seed draws its own mix; all if empty */
    BugSearch(Set<Fault> faults, PlantedBug.Scenario scenario) {
        SimulationOptions options = faults.isEmpty()
                ? SimulationOptions.defaults()
                : SimulationOptions.builder().faults(faults).build();
        simulation = seed -> switch (scenario) {
            case CLUSTER -> Simulator.run(seed, options);
            case DEADLINES -> SimulatedDeadlines.run(seed);
            case READS -> SimulatedReads.run(seed);
            case READ_BATCHES -> new SimulatedReadBatches(seed).run();
            case FAILOVERS -> SimulatedFailovers.run(seed);
            case RESTORES -> SimulatedRestores.run(seed);
            case STORES -> SimulatedStores.run(seed, faults);
            case LEADER_COMMANDS -> new SimulatedLeaderCommands(faults).run(seed);
            case PARTITIONS -> SimulatedPartitions.run(seed);
            case MEMBER_LISTS -> SimulatedMemberLists.run(seed);
            case IDLE_GROUPS -> SimulatedIdleGroups.run(seed, true);
            case SICKNESS -> SimulatedSickness.run(seed);
            case ROLLOUTS -> SimulatedRollouts.run(seed);
            case GROWTH -> SimulatedGrowth.run(seed);
            case GROUPS -> SimulatedGroups.run(seed);
            case GROUP_RESTORES -> SimulatedGroupRestores.run(seed);
            case ROSTERS -> SimulatedRosters.run(seed);
            case AGREEMENT -> new SimulatedAgreement(seed, faults).run();
        };
    }

    /** The invariant that a seed breaks, if any. */
    Optional<Finding> run(long seed) {
        return simulation.apply(seed).violation().map(violation -> new Finding(seed, violation));
    }

    /** The first seed, from 1 on, that breaks an invariant. */
    Optional<Finding> search(long seeds) throws InterruptedException {
        AtomicLong next = new AtomicLong(1);
        Map<Long, Finding> found = new ConcurrentSkipListMap<>();
        // Each thread finishes the seed that it has taken. So no seed before the first failing one is left out.
        Runnable searching = () -> {
            while (found.isEmpty()) {
                long seed = next.getAndIncrement();
                if (seed > seeds) {
                    return;
                }
                run(seed).ifPresent(finding -> found.put(seed, finding));
            }
        };
        Thread[] threads = new Thread[Runtime.getRuntime().availableProcessors()];
        for (int i = 0; i < threads.length; i++) {
            threads[i] = new Thread(searching, "search-" + i);
            threads[i].start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return found.values().stream().findFirst();
    }
}
