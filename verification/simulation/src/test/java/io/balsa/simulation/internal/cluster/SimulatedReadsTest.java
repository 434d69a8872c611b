package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulation.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated reads beside a deposed leader. */
@Tag("slow")
@Tag("background")
class SimulatedReadsTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.readSeeds", 48);

    @Test
    void batchedReadsAreFreshAndKeepTheirOwnTimeouts() {
        long timedOut = 0;
        for (long seed = 1; seed <= SEEDS / 4; seed++) {
            SimulatedReadBatches scenario = new SimulatedReadBatches(seed);
            assertThat(scenario.run().violation()).as("seed %d", seed).isEmpty();
            assertThat(scenario.requests).as("requests of seed %d", seed).isLessThan(scenario.served);
            timedOut += scenario.timedOut;
        }
        assertThat(timedOut).isPositive();
    }

    @Test
    void noMemberServesAStaleRead() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulationResult result = SimulatedReads.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.operations()).isPositive();
        }
    }
}
