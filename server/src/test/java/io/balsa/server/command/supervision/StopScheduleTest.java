package io.balsa.server.command.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopScheduleTest {
    @ParameterizedTest
    @CsvSource({
        "15000, 2000, 2250, 250",
        "35000, 10000, 10250, 250",
        "15000, 300000, 5000, 250",
        "15000, 0, 250, 250",
        "1200, 2000, 400, 120"
    })
    void theGracePeriodFitsIntoTheLastThirdOfTheLease(long ttl, long grace, long termLead, long killLead) {
        assertThat(StopSchedule.of(Duration.ofMillis(ttl), Duration.ofMillis(grace)))
                .isEqualTo(new StopSchedule(Duration.ofMillis(termLead), Duration.ofMillis(killLead)));
    }

    @ParameterizedTest
    @CsvSource({"15000, 1000", "10400, 400", "10000, 125", "5000, 125", "2300, 50", "2200, -50"})
    void theLeaseIsCheckedOftenWhileARenewalIsDue(long remaining, long interval) {
        Duration ttl = Duration.ofSeconds(15);
        assertThat(StopSchedule.of(ttl, Duration.ofSeconds(2)).checkInterval(ttl, Duration.ofMillis(remaining)))
                .isEqualTo(Duration.ofMillis(interval));
    }
}
