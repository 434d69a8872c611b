package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.hosts.placement.SimulatedMemberLists;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated hosts with many groups. */
@Tag("slow")
@Tag("background")
class SimulatedGroupsTest {
    @Test
    void noSeedBreaksAnInvariant() {
        long seeds = Long.getLong("balsa.simulation.groupSeeds", 25);
        long calls = 0;
        long commands = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            SimulationResult result = SimulatedGroups.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            calls += result.operations();
            commands += result.committedEntries();
        }
        assertThat(calls).isGreaterThan(3 * seeds);
        assertThat(commands).isGreaterThan(30 * seeds);
    }

    @Test
    void noRestoreLosesDataOrVotersSilently() {
        long seeds = Long.getLong("balsa.simulation.groupSeeds", 25);
        long restores = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            SimulationResult result = SimulatedGroupRestores.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            restores += result.operations();
        }
        assertThat(restores).isGreaterThan(seeds);
    }

    @Test
    void noChangeOfHostsSplitsTheirQuorum() {
        long seeds = Long.getLong("balsa.simulation.groupSeeds", 15);
        long changes = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            SimulationResult result = SimulatedRosters.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            changes += result.operations();
        }
        assertThat(changes).isGreaterThan(seeds);
    }

    @Test
    void noEditedListBootstrapsASecondGroup() {
        long groups = 0;
        for (long seed = 1; seed <= 50; seed++) {
            SimulationResult result = SimulatedMemberLists.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            groups += result.operations();
        }
        assertThat(groups).isPositive();
    }

    @Test
    void aSeedAlwaysTakesTheSameCourse() {
        assertThat(SimulatedGroups.run(1)).isEqualTo(SimulatedGroups.run(1));
        assertThat(SimulatedGroupRestores.run(1)).isEqualTo(SimulatedGroupRestores.run(1));
    }
}
