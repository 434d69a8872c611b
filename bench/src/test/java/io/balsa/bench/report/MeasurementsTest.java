package io.balsa.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("full")
class MeasurementsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            1234567.8 | 1,234,568
            99.94     | 99.9
            1.234     | 1.23
            0.01234   | 0.0123
            0         | 0
            NaN       | –
            """)
    void numbersHaveThreeDigits(double number, String text) {
        assertThat(Measurements.number(number)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"bytesPerObject, bytes per object", "SAME_JVM, same JVM", "FSYNC, fsync", "p99.9, p99.9"})
    void namesOfTheCodeBecomeWords(String name, String words) {
        assertThat(Measurements.words(name)).isEqualTo(words);
    }
}
