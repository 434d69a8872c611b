package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated groups that sleep. */
@Tag("slow")
@Tag("background")
class SimulatedIdleGroupsTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.idleSeeds", 30);

    @Test
    void sleepingGroupsFailOverAsQuicklyAsOthers() {
        double awake = meanFailoverMillis(false);
        double asleep = meanFailoverMillis(true);
        System.out.println("mean simulated failover: " + awake + " ms awake, " + asleep + " ms asleep");
        // The margin is for the random election timeouts.
        assertThat(asleep).isLessThan(awake * 1.1);
    }

    private static double meanFailoverMillis(boolean sleep) {
        long millis = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulationResult result = SimulatedIdleGroups.run(seed, sleep);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.committedEntries()).isPositive();
            millis += result.operations();
        }
        return (double) millis / SEEDS;
    }

    @Test
    void theSleepingGroupsOfACrashedHostElectDifferentHosts() {
        List<NodeId> successors = SimulatedIdleGroups.successors(1, 24);
        assertThat(successors).hasSizeGreaterThanOrEqualTo(8);
        assertThat((double) Collections.frequency(successors, NodeId.of("n2")) / successors.size())
                .isBetween(0.2, 0.8);
    }

    @Test
    void aSeedAlwaysTakesTheSameCourse() {
        assertThat(SimulatedIdleGroups.run(1, true)).isEqualTo(SimulatedIdleGroups.run(1, true));
    }
}
