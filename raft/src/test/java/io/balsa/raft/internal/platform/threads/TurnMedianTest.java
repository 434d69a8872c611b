package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When a task leaves its home thread and when it returns, by the length of its turns. */
class TurnMedianTest {
    private static final long SLOW = TimeUnit.MICROSECONDS.toNanos(600);
    private static final long HANG = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final TurnMedian median = TurnMedian.ofQuickTask(SLOW);
    private long now;

    private void turns(int count, long nanos, int work) {
        for (int i = 0; i < count; i++) {
            median.took(now, now + nanos, work);
            now += nanos;
        }
    }

    @Test
    void theMedianCountsNotTheMean() {
        for (int i = 0; i < 200; i++) {
            turns(2, SLOW / 10, 1);
            turns(1, 20 * SLOW, 1);
        }
        assertThat(median.shouldLeave()).isFalse();
        for (int i = 0; i < 200; i++) {
            turns(1, SLOW / 10, 1);
            turns(2, 2 * SLOW, 1);
        }
        assertThat(median.shouldLeave()).isTrue();
    }

    @Test
    void aTaskThatBecomesSlowIsNoticedSoon() {
        turns(10_000, 10, 1);
        turns(100, 2 * SLOW, 1);
        assertThat(median.shouldLeave()).isTrue();
    }

    @Test
    void turnsWithoutWorkDoNotCount() {
        turns(1_000, 2 * SLOW, 0);
        assertThat(median.shouldLeave()).isFalse();
    }

    @Test
    void oneHangingTurnMovesATaskForASecond() {
        turns(1, HANG, 0);
        assertThat(median.shouldLeave()).isTrue();
        median.left(now);
        assertThat(median.mayReturn(now + SECOND)).isFalse();
        assertThat(median.mayReturn(now + SECOND + 1)).isTrue();
        now += SECOND;
        turns(1, HANG, 1);
        turns(10, 10, 1);
        assertThat(median.mayReturn(now + SECOND / 2)).isFalse();
        assertThat(median.mayReturn(now + SECOND + 1)).isTrue();
    }

    @Test
    void aTaskThatBeginsAwayMustShowThatItIsQuick() {
        TurnMedian slow = TurnMedian.ofSlowTask(SLOW, now);
        assertThat(slow.mayReturn(now + 2 * SECOND)).isFalse();
        for (int i = 0; i < 20; i++) {
            slow.took(now, now + 10, 1);
        }
        assertThat(slow.mayReturn(now + SECOND)).isFalse();
        assertThat(slow.mayReturn(now + 2 * SECOND)).isTrue();
    }
}
