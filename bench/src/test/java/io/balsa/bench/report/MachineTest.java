package io.balsa.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("full")
class MachineTest {
    @ParameterizedTest
    @CsvSource({
        "cpu  100 0 50 800 10 0 10 30 7 0, cpu  150 0 80 900 10 0 10 50 7 0, 0.1",
        "cpu  100 0 50 800 10 0 10 30 7 0, cpu  100 0 50 800 10 0 10 30 7 0, NaN",
        "cpu 1 2 3, cpu 1 2 4, NaN",
        "'', '', NaN"
    })
    void tellsWhichPartOfTheProcessorsOthersTook(String before, String after, Double stolen) {
        assertThat(Machine.stolen(before, after)).isEqualTo(stolen);
    }

    @Test
    void onlyUserAndSystemTimeCountAsLoad() {
        assertThat(Machine.busy("cpu  0 0 0 0 0 0 0 0 0 0", "cpu  30 5 5 40 10 0 0 10 0 0"))
                .isEqualTo(0.4);
    }

    @Test
    void warnsWhereFiguresSayLittle() {
        assertThat(Machine.warnings(0.1, 2, 0)).isEmpty();
        assertThat(Machine.warnings(-1, 2, Double.NaN)).isEmpty();
        assertThat(Machine.warnings(1.7, 2, 0.33))
                .satisfiesExactly(
                        busy -> assertThat(busy).contains("a load of 1.7 on 2 cores"),
                        stolen -> assertThat(stolen).contains("took 33% of the processors' time"));
    }

    @Test
    void knowsWhereARunTookPlace(@TempDir Path data) throws Exception {
        assertThat(new Machine().describe(data)).contains("commit unknown: not in a git tree", " cores, ", " GiB, ");
    }
}
