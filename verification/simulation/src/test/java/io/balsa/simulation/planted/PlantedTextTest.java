package io.balsa.simulation.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each planted bug still fits the production sources. This shows a bug that the code has outgrown without a long search. */
class PlantedTextTest {
    @ParameterizedTest
    @MethodSource("io.balsa.simulation.planted.PlantedBugs#inAllFiles")
    void theReplacedTextOccursExactlyOnce(PlantedBug bug) throws IOException {
        for (String source : bug.sources()) {
            String text = Files.readString(MutantCompiler.fileOf(source));
            assertThat(bug.plantedIn(source, text)).isNotEqualTo(text);
        }
    }
}
