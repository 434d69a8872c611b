package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters with a state on disk. */
@Tag("slow")
@Tag("background")
class SimulatedStoresTest {
    @Test
    void noSeedBreaksAnInvariant() {
        for (long seed = 1; seed <= Long.getLong("balsa.simulation.storeSeeds", 100); seed++) {
            assertThat(SimulatedStores.run(seed, Set.of()).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
