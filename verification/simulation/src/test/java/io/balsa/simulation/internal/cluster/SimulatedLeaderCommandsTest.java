package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.cluster.SimulatedLeaderCommands.Outcome;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated groups whose leaders decide in their memory. */
@Tag("slow")
@Tag("background")
class SimulatedLeaderCommandsTest {
    private static Set<Outcome> run(long seeds, Set<Fault> faults) {
        Set<Outcome> lateOutcomes = EnumSet.noneOf(Outcome.class);
        for (long seed = 1; seed <= seeds; seed++) {
            SimulatedLeaderCommands simulation = new SimulatedLeaderCommands(faults);
            assertThat(simulation.run(seed).violation()).as("seed %d", seed).isEmpty();
            lateOutcomes.addAll(simulation.lateOutcomes);
        }
        return lateOutcomes;
    }

    @Test
    void noSeedBreaksAnInvariant() {
        assertThat(run(Long.getLong("balsa.simulation.leaderSeeds", 100), Set.of()))
                .containsExactlyInAnyOrder(Outcome.values());
    }

    @Test
    void aTransferLeavesNoOutcomeUnknown() {
        assertThat(run(10, Set.of(Fault.LEADER_TRANSFER)))
                .containsExactlyInAnyOrder(Outcome.APPLIED, Outcome.NOT_APPLIED);
    }
}
