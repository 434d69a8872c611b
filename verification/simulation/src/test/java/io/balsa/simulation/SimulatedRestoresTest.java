package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated restores of one backup on several machines. */
@Tag("slow")
@Tag("background")
class SimulatedRestoresTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.restoreSeeds", 40);

    @Test
    void historiesAreNeverMerged() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedRestores.run(seed).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
