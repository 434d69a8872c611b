package io.balsa.server.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ExitCodeTest {
    @Test
    void theReferenceMatchesTheCodes() {
        assertThat(Repository.lines("docs/operations/troubleshooting.md"))
                .filteredOn(line -> line.matches("\\| \\d+ \\| .+ \\|"))
                .map(line -> Integer.valueOf(line.split("[| ]+", -1)[1]))
                .containsExactlyElementsOf(
                        Arrays.stream(ExitCode.values()).map(ExitCode::code).toList());
    }

    @Test
    void everyCodeMeansOneThing() {
        assertThat(ExitCode.values())
                .extracting(ExitCode::code)
                .doesNotHaveDuplicates()
                .isSorted();
    }
}
