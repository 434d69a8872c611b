package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated clusters with all faults. Each seed runs twice. */
@Tag("background")
class SimulatedSeedsIT {
    /** From 250 on, each kind of fault occurs. */
    private static final long SEEDS = Long.getLong("balsa.simulation.seeds", 2_250);

    private static final Duration LONGEST = Duration.ofMinutes(60);

    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException {
        SeedSeries series = SeedSeries.begin(
                SimulationOptions.defaults(),
                1,
                SEEDS,
                Optional.empty(),
                Runtime.getRuntime().availableProcessors());
        assertThat(series.await(LONGEST)).isTrue();
        SeedSeries.Progress end = series.progress();
        System.out.printf(
                Locale.ROOT,
                "%d seeds, each twice, in %d s: %,.0f hours simulated in an hour%n",
                end.passed(),
                TimeUnit.NANOSECONDS.toSeconds(end.wallNanos()),
                end.speed());
        assertThat(end.failure().map(SimulatedSeedsIT::describe)).isEmpty();
        assertThat(end.passed()).isEqualTo(SEEDS);
        assertThat(end.faults()).containsOnlyKeys(Fault.values());
    }

    @ParameterizedTest
    @ValueSource(longs = {1_020, 1_113, 1_459, 1_857})
    void aVariedSeedThatOnceFailedPasses(long seed) {
        assertThat(Simulator.run(seed, SimulationOptions.defaults().variedBy(seed))
                        .violation())
                .as(SeedSeries.replayCommand(seed, true))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {7_100_060, 7_100_312})
    void aLongRunThatOnceFailedPasses(long seed) {
        SimulationOptions options =
                SimulationOptions.builder().chaos(Duration.ofSeconds(100)).build();
        assertThat(Simulator.run(seed, options).violation()).isEmpty();
    }

    private static String describe(SimulationResult failure) {
        return "seed %d broke %s%n%s%nTo see how, run: balsa simulate --replay %d"
                .formatted(
                        failure.seed(),
                        failure.violation().orElseThrow(),
                        String.join(System.lineSeparator(), failure.tail()),
                        failure.seed());
    }
}
