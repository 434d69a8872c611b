package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulation.SimulationResult;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated clusters whose membership follows edited lists. */
@Tag("slow")
@Tag("background")
class SimulatedRolloutsTest {
    @Test
    void theVotersFollowTheListsUnderAllFaults() {
        run(1, 4);
    }

    @Test
    @Tag("full")
    void withMoreSeeds() {
        run(5, Long.getLong("balsa.simulation.rolloutSeeds", 100));
    }

    @Test
    @Tag("full")
    void alsoIfTheLeavingVotersRestart() {
        run(-Long.getLong("balsa.simulation.rolloutSeeds", 100), -1);
    }

    private static void run(long first, long last) {
        List<SimulationResult> runs = LongStream.rangeClosed(first, last)
                .mapToObj(SimulatedRollouts::run)
                .toList();
        assertThat(runs.stream()
                        .flatMap(run ->
                                run.violation().map(violation -> "seed " + run.seed() + ": " + violation).stream()))
                .isEmpty();
        assertThat(runs.stream().mapToLong(SimulationResult::operations).sum()).isGreaterThan(runs.size() / 2);
    }
}
