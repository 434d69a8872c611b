package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("background")
class SimulatedPartitionsTest {
    private static final long SEEDS = Long.getLong("partitions.seeds", 5);

    @Test
    void partitionsKeepTheirGuarantees() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedPartitions.run(seed).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(SimulatedPartitions.run(1)).isEqualTo(SimulatedPartitions.run(1));
    }
}
