package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters that grow by servers which were not told to join. */
@Tag("slow")
@Tag("background")
class SimulatedGrowthTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.growthSeeds", 100);

    @Test
    void newServersJoinAndBootstrapNoSecondCluster() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedGrowth.run(seed).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
