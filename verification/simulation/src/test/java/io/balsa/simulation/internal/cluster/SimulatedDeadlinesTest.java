package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** TTLs on simulated clusters that are otherwise quiet. */
@Tag("slow")
@Tag("background")
class SimulatedDeadlinesTest {
    @Test
    @Tag("case-71")
    void aTtlExpiresOnTimeThroughEachKindOfFailover() {
        for (long seed = 1; seed <= Long.getLong("balsa.simulation.deadlineSeeds", 30); seed++) {
            assertThat(SimulatedDeadlines.run(seed).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
