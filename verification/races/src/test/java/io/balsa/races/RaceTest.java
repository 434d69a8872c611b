package io.balsa.races;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.simulation.planted.PlantedBug;
import io.balsa.simulation.planted.PlantedBugs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores the interleavings of a scenario, in the same order in every run. The test {@code FooRaceTest} must first find the race that
 * {@code planted/races.txt} plants in the class {@code Foo}. Then it explores the real class at least as far.
 */
@Tag("slow")
public abstract class RaceTest {
    /** Lincheck rejects a JDK that it does not know. */
    private static final int NEWEST_JDK = 25;

    private static final int MIN_INTERLEAVINGS = Integer.getInteger("races.interleavings", 30);
    private static final int MAX_INTERLEAVINGS_TO_FIND = 10_000;

    /** Creates the objects, lets threads use them, and checks the outcome. It must not depend on real time or on earlier runs. */
    protected abstract void scenario(Threads threads);

    /** Lincheck would instrument AssertJ, and explore its steps too. */
    protected static void check(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError(rule);
        }
    }

    @Test
    void onlyThePlantedRaceBreaksARule() throws IOException, ClassNotFoundException {
        assumeTrue(Runtime.version().feature() <= NEWEST_JDK, "Lincheck supports only JDKs up to " + NEWEST_JDK);
        PlantedBug race = race();
        try (PlantedRace planted = new PlantedRace(race)) {
            // If this failed, the planted bug would be no race. It also initializes classes, which would make the first
            // explored run differ.
            scenario(new Threads(false));
            Explorer.instrumented(() -> {
                Explorer.Result found = explore(MAX_INTERLEAVINGS_TO_FIND);
                assertThat(found.thrown())
                        .as("with the race '%s'", race.name())
                        .singleElement()
                        .asString()
                        .contains("AssertionError: " + race.rule());

                planted.remove();
                explore(Math.max(MIN_INTERLEAVINGS, found.interleavings()))
                        .failure()
                        .ifPresent(failure -> {
                            throw new AssertionError(failure.toString());
                        });
            });
        }
    }

    private PlantedBug race() throws IOException {
        String source = "/" + getClass().getSimpleName().replace("RaceTest", ".java");
        List<PlantedBug> races = PlantedBugs.in("races.txt").stream()
                .filter(race -> race.sources().get(0).endsWith(source))
                .toList();
        assertThat(races).as("the races that are planted in %s", source).hasSize(1);
        return races.get(0);
    }

    private Explorer.Result explore(int maxInterleavings) {
        return Explorer.explore(maxInterleavings, () -> scenario(new Threads(true)));
    }
}
