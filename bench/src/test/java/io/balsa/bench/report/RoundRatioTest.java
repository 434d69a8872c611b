package io.balsa.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("full")
class RoundRatioTest {
    /** After a failed round, the rounds of the two products can no longer be paired. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            the median of the rounds          | 200 300 240 | 100 60 100 | 2.40 (2.00 to 5.00 in 3 rounds)
            of two rounds, between them       | 200 300     | 100 100    | 2.50 (2.00 to 3.00 in 2 rounds)
            of one round, there is no range   | 200         | 100        | 2.00
            of the means where a round failed | 200 400     | 100        | 3.00
            """)
    void isOfTheRounds(String what, String ours, String theirs, String ratio) {
        assertThat(RoundRatio.of(numbers(ours), numbers(theirs)).text())
                .as(what)
                .isEqualTo(ratio);
    }

    private static List<Double> numbers(String text) {
        return Stream.of(text.split(" ", -1)).map(Double::valueOf).toList();
    }
}
