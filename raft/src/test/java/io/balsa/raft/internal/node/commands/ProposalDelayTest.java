package io.balsa.raft.internal.node.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProposalDelayTest {
    private static final long MICRO = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long ROUND_NANOS = 300 * MICRO;
    private static final long SMALL = 200;

    private final ProposalDelay delay = new ProposalDelay(MAX_NANOS);
    private long now = 777;
    private int waiting;

    private void arrive(int count) {
        if (waiting == 0) {
            delay.began(now);
        }
        waiting += count;
    }

    private long toWait() {
        return delay.nanosToWait(waiting, SMALL * waiting, now);
    }

    private void go() {
        delay.went(waiting, now);
        waiting = 0;
    }

    /** Commits all proposals after a time. */
    private void commitAfter(long nanos) {
        now += nanos;
        delay.observe(0, waiting, now);
    }

    @Test
    void whereNothingIsUnderWayNothingWaits() {
        arrive(1);
        assertThat(toWait()).isZero();
    }

    @Test
    void oneClientNeverWaits() {
        for (int i = 0; i < 10; i++) {
            arrive(1);
            assertThat(toWait()).isZero();
            go();
            commitAfter(ROUND_NANOS);
            now += 50 * MICRO;
        }
    }

    @Test
    void aSmallBatchWaitsForACommitForALimitedTime() {
        arrive(1);
        go();
        arrive(3);
        assertThat(toWait()).isEqualTo(MAX_NANOS);
        now += MAX_NANOS - 1;
        assertThat(toWait()).isEqualTo(1);
        now += 1;
        assertThat(toWait()).isZero();
    }

    @Test
    void manyBytesDoNotWait() {
        arrive(1);
        go();
        arrive(3);
        assertThat(delay.nanosToWait(3, ProposalDelay.MAX_GATHERED_BYTES, now)).isZero();
        assertThat(delay.nanosToWait(3, ProposalDelay.MAX_GATHERED_BYTES - 1, now))
                .isPositive();
    }

    @Test
    void clientsThatMissedABatchShareTheNext() {
        arrive(3);
        go();
        now += 10 * MICRO;
        arrive(13);
        commitAfter(ROUND_NANOS);
        // The three clients are being answered now.
        assertThat(toWait()).isEqualTo((ROUND_NANOS + 10 * MICRO) / 2);
        now += 40 * MICRO;
        arrive(2);
        assertThat(toWait()).isPositive();
        arrive(1);
        assertThat(toWait()).isZero();
        go();
        // From now on they share each batch.
        commitAfter(ROUND_NANOS);
        arrive(16);
        assertThat(toWait()).isZero();
    }

    @Test
    void aClientThatLeavesDelaysOneBatch() {
        arrive(16);
        go();
        commitAfter(ROUND_NANOS);
        arrive(15);
        assertThat(toWait()).isPositive();
        now += toWait();
        assertThat(toWait()).isZero();
        go();
        commitAfter(ROUND_NANOS);
        arrive(15);
        assertThat(toWait()).isZero();
    }

    /** One of 16 clients proposes a time after the others. Returns whether the batch has waited for it. */
    private boolean waitsForOneThatIsLateBy(long nanos) {
        arrive(15);
        boolean waits = toWait() > nanos;
        now += Math.min(nanos, toWait());
        if (waits) {
            arrive(1);
            go();
        } else {
            go();
            arrive(1);
            commitAfter(ROUND_NANOS);
            arrive(15);
            go();
        }
        commitAfter(ROUND_NANOS);
        return waits;
    }

    private void comeInTime(int rounds) {
        arrive(16);
        go();
        commitAfter(ROUND_NANOS);
        for (int i = 0; i < rounds; i++) {
            assertThat(waitsForOneThatIsLateBy(10 * MICRO)).isTrue();
        }
    }

    @Test
    void clientsThatUsuallyComeInTimeGetAWholeRound() {
        comeInTime(3);
        assertThat(waitsForOneThatIsLateBy(ROUND_NANOS - MICRO)).isTrue();
        assertThat(waitsForOneThatIsLateBy(ROUND_NANOS + MICRO)).isFalse();
    }

    @Test
    void clientsThatAreLateNowAndThenGoOnSharingBatches() {
        comeInTime(3);
        for (int i = 0; i < 1_000; i++) {
            boolean isLate = i % 5 == 0;
            assertThat(waitsForOneThatIsLateBy(isLate ? MAX_NANOS : 10 * MICRO))
                    .as("round %d", i)
                    .isEqualTo(!isLate);
        }
    }

    @Test
    void creditsAreUsedUpSoon() {
        comeInTime(1_000);
        for (int i = 0; i < 12; i++) {
            arrive(1);
            now += toWait();
            go();
            arrive(1);
            commitAfter(ROUND_NANOS);
        }
        assertThat(toWait()).isZero();
    }

    @Test
    void afterAPauseNothingIsDelayed() {
        arrive(16);
        go();
        commitAfter(ROUND_NANOS);
        now += TimeUnit.HOURS.toNanos(1);
        arrive(1);
        assertThat(toWait()).isZero();
    }

    /** Clients that send at a fixed rate do not wait for answers. Delays are useless then, and must take only a small part of the time. */
    @Test
    void delaysThatBringNothingAreTurnedOff() {
        long began = now;
        long waited = 0;
        for (int i = 0; i < 20_000; i++) {
            arrive(1);
            while (toWait() > 0) {
                waited += toWait();
                now += toWait();
            }
            go();
            now += ROUND_NANOS / 2;
            arrive(1);
            commitAfter(ROUND_NANOS / 2);
        }
        assertThat(waited).isPositive().isLessThan((now - began) / 100);
    }

    @Test
    void lateProposalsDelayABatchOnlyBriefly() {
        for (int i = 0; i < 1_000; i++) {
            arrive(1);
            now += toWait();
            go();
            now += 10 * MICRO;
            arrive(1);
            commitAfter(ROUND_NANOS);
            assertThat(toWait()).isLessThanOrEqualTo(ROUND_NANOS + 10 * MICRO);
            now += toWait();
            go();
            commitAfter(ROUND_NANOS);
        }
        // From here on they come in time, and the delays are turned on again.
        now += TimeUnit.SECONDS.toNanos(2);
        arrive(1);
        go();
        arrive(1);
        commitAfter(ROUND_NANOS);
        assertThat(toWait()).isPositive();
    }
}
