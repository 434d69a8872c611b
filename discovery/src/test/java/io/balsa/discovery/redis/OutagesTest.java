package io.balsa.discovery.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class OutagesTest {
    private static final long TTL = 9_000;

    private long nanos;
    private final Outages outages = new Outages(Duration.ofNanos(TTL), () -> nanos);

    @Test
    void areNotTheSilenceOfASingleRequest() {
        outages.asked();
        for (int i = 0; i < 10; i++) {
            outages.asked();
            nanos += TTL / 3;
            outages.answered();
        }
        assertThat(outages.isRecent()).isFalse();
        assertThat(outages.servedNanos()).isEqualTo(nanos);
    }

    @Test
    void areNotTheTimeWithoutRequests() {
        outages.asked();
        outages.answered();
        nanos += TTL;
        outages.asked();
        nanos++;
        outages.answered();
        assertThat(outages.isRecent()).isFalse();
    }

    @Test
    void areLongSilencesAndTheTtlAfterThem() {
        outages.asked();
        nanos += TTL / 3 + 1;
        assertThat(outages.isRecent()).as("under way").isTrue();
        outages.answered();
        assertThat(outages.servedNanos()).isZero();
        nanos += TTL - 1;
        assertThat(outages.isRecent()).isTrue();
        nanos++;
        assertThat(outages.isRecent()).isFalse();
    }

    @Test
    void areBrokenConnections() {
        outages.broke();
        nanos += TTL;
        assertThat(outages.isRecent()).as("until an answer").isTrue();
        outages.asked();
        outages.answered();
        assertThat(outages.isRecent()).isTrue();
        nanos += TTL;
        assertThat(outages.isRecent()).isFalse();
    }
}
