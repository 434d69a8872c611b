package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameDelayTest {
    /** The link repeats a wait inside a frame and one between frames, for ten seconds. */
    @ParameterizedTest
    @CsvSource({
        "one large frame,                          10,   0, 200",
        "one large frame in bursts of a round trip, 125, 0,  80",
        "a queue of frames under TLS,              30,  10, 125",
        "large frames on a link with capacity,     20,  30,   0",
        "whole heartbeats,                          0, 100,   0"
    })
    void framesAreSlowIfTheReceiverWaitsInsideThemMostOfTheTime(
            String link, long insideMillis, long betweenMillis, int expectedReports) {
        FrameDelay delay = new FrameDelay();
        int reports = 0;
        // The origin of a clock is arbitrary.
        long startMillis = -5_000;
        for (long millis = startMillis; millis <= startMillis + 10_000; millis += insideMillis + betweenMillis) {
            reports += delay.read(1_448, insideMillis > 0, TimeUnit.MILLISECONDS.toNanos(millis)) ? 1 : 0;
            if (betweenMillis > 0) {
                reports += delay.read(1_448, false, TimeUnit.MILLISECONDS.toNanos(millis + insideMillis)) ? 1 : 0;
            }
        }
        assertThat(reports).as(link).isBetween(expectedReports * 9 / 10, expectedReports);
    }

    @Test
    void aTrickleEndsWhenTheLinkHasBeenIdleOrFast() {
        for (boolean isIdle : List.of(true, false)) {
            FrameDelay delay = new FrameDelay();
            for (int second = 0; second <= 30; second++) {
                assertThat(delay.isTrickle()).isFalse();
                delay.read(30_000, second < 30, TimeUnit.SECONDS.toNanos(second));
            }
            assertThat(delay.isTrickle()).isTrue();

            delay.read(isIdle ? 50 : 200_000, true, TimeUnit.SECONDS.toNanos(isIdle ? 31 : 30));

            assertThat(delay.isTrickle()).isFalse();
        }
    }
}
