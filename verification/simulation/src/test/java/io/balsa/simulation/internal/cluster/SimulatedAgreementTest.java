package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated groups whose commands throw, and whose members change their code. */
class SimulatedAgreementTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.agreementSeeds", 24);

    private static SimulatedAgreement passed(long seed) {
        SimulatedAgreement simulation = new SimulatedAgreement(seed, Set.of());
        assertThat(simulation.run().violation()).as("seed %d", seed).isEmpty();
        return simulation;
    }

    @Test
    void aGroupWithOneBuildNeedsNoRepair() {
        assertThat(passed(4).repairs()).isZero();
    }

    @Test
    void membersWithSeveralBuildsComeToAgree() {
        assertThat(new SimulatedAgreement(2, Set.of()).run().violation()).isEmpty();
    }

    /** The hash of the trace includes the ids of sessions, which no seed decides. */
    @Test
    @Tag("slow")
    @Tag("background")
    void aSeedTakesTheSameCourseTwice() {
        assertThat(new SimulatedAgreement(2, Set.of()).run())
                .usingRecursiveComparison()
                .ignoringFields("traceHash")
                .isEqualTo(new SimulatedAgreement(2, Set.of()).run());
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void noSeedBreaksAnInvariant() {
        long repairs = 0;
        int waysOut = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedAgreement simulation = passed(seed);
            repairs += simulation.repairs();
            waysOut += simulation.waysOut();
        }
        assertThat(repairs).isPositive();
        assertThat(waysOut).isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 71})
    @Tag("slow")
    @Tag("background")
    void aSeedThatOnceFailedPasses(long seed) {
        assertThat(new SimulatedAgreement(seed, Set.of()).run().violation()).isEmpty();
    }
}
