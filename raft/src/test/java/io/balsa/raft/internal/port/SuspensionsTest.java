package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SuspensionsTest {
    @Test
    void thoseBetweenTwoReadingsCount() {
        Suspensions suspensions = Suspensions.NONE.with(100, 7).with(200, 40);
        assertThat(suspensions.nanosBetween(0, 99)).isZero();
        assertThat(suspensions.nanosBetween(0, 100)).isEqualTo(7);
        assertThat(suspensions.nanosBetween(99, 200)).isEqualTo(47);
        assertThat(suspensions.nanosBetween(100, 300)).isEqualTo(40);
        assertThat(suspensions.nanosBetween(200, 300)).isZero();
    }

    @Test
    void aClockMayOverflowBetweenThem() {
        Suspensions suspensions = Suspensions.NONE.with(Long.MAX_VALUE, 7).with(Long.MIN_VALUE + 5, 40);
        assertThat(suspensions.nanosBetween(Long.MAX_VALUE - 1, Long.MIN_VALUE + 9))
                .isEqualTo(47);
        assertThat(suspensions.nanosBetween(Long.MIN_VALUE, Long.MIN_VALUE + 9)).isEqualTo(40);
    }

    @Test
    void ofVeryManyTheOldestCountTogetherAndNoneIsForgotten() {
        Suspensions suspensions = Suspensions.NONE;
        for (int i = 1; i <= 1_000; i++) {
            suspensions = suspensions.with(i * 10L, 1);
        }
        assertThat(suspensions.nanosBetween(0, 10_000)).isEqualTo(1_000);
        assertThat(suspensions.nanosBetween(5_000, 10_000)).isGreaterThanOrEqualTo(500);
        assertThat(suspensions.nanosBetween(9_900, 10_000)).isEqualTo(10);
    }
}
