package io.balsa.raft.internal.node.commands;

import static io.balsa.raft.internal.node.commands.CommitWindow.MIN_BYTES;
import static io.balsa.raft.internal.node.commands.CommitWindow.SLACK_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of the window, one by one. {@link CommitWindowSweepTest} shows what they do together. */
class CommitWindowTest {
    private static final long MILLI = 1_000_000;
    private static final int VALUE = 100_000;

    private final CommitWindow window = new CommitWindow();
    private long term = 1;
    private long lastIndex;
    private long commitIndex;

    /** The clock may be negative. */
    private long nowNanos = -(1L << 40);

    @BeforeEach
    void lead() {
        commitAfter(0);
    }

    @Test
    void aNewLeaderAdmitsTheMinimumAndOneProposalOfAnySize() {
        window.add(MIN_BYTES - 1);
        assertThat(window.admits(1 << 20)).isTrue();

        window.add(1);
        assertThat(window.admits(1)).isFalse();
    }

    @Test
    void aFollowerDelaysNothing() {
        append();
        term = 0;
        window.observe(term, 0, nowNanos);
        window.add(8 << 20);

        assertThat(window.admits(VALUE)).isTrue();
        assertThat(window.isBatchFull()).isFalse();
    }

    @Test
    void theLimitIsWhatCommitsInTwiceTheLoneLatencyAndTheSlack() {
        learn(10);

        assertThat(window.targetNanos()).isEqualTo(20 * MILLI + SLACK_NANOS);
        assertThat(fill()).as("4.5 values, rounded up after a lone batch").isEqualTo(5);
        commitOneAfter(10);
        assertThat(fill()).as("with 4 values in the log").isZero();
    }

    /** A lone value takes 100 ms, so two are allowed. The second waits for the sync of the first. */
    @Test
    void aThirdLargeValueShowsASlowDiskByCommittingWithTheSecond() {
        learn(100);
        assertThat(fill()).isEqualTo(3);
        commitOneAfter(100);

        commitAfter(100);

        assertThat(fill()).isEqualTo(7);
    }

    @Test
    void valuesThatCommitOneByOneShowAFullLinkAndDoNotRaiseTheLimit() {
        learn(100);
        assertThat(fill()).isEqualTo(3);

        for (int i = 0; i < 3; i++) {
            commitOneAfter(100);
        }

        assertThat(fill()).isEqualTo(2);
    }

    @Test
    void aLoneBatchSavesTheDrainOfAProbeThatIsDue() {
        learn(20);
        nowNanos += 3_000 * MILLI;
        learn(20);
        fill();

        commitAfter(40);

        assertThat(fill()).isGreaterThan(1);
    }

    @Test
    void aBatchOverALongRoundTripHoldsOnlyWhatCommitsInTheSlack() {
        learn(100);
        window.add(100 * VALUE);
        window.appended(++lastIndex, nowNanos);
        commitAfter(200);

        window.add(2 * VALUE);
        assertThat(window.isBatchFull()).isFalse();
        window.add(VALUE);
        assertThat(window.isBatchFull()).isTrue();
        assertThat(window.admits(15 * VALUE)).isTrue();
    }

    @Test
    void aLightLoadDoesNotLowerTheLimit() {
        learn(10);
        window.add(100);
        window.appended(++lastIndex, nowNanos);
        commitAfter(10);

        assertThat(fill()).isEqualTo(5);
    }

    @Test
    void aPauseHalvesTheLimitOnceAndDoesNotRaiseTheTarget() {
        learn(1);
        assertThat(fill()).isEqualTo(27);

        commitAfter(2_000);

        assertThat(window.targetNanos()).isEqualTo(2 * MILLI + SLACK_NANOS);
        assertThat(fill()).isEqualTo(13);
    }

    @Test
    void aBusyWindowIsDrainedFromTimeToTimeUntilTwoLoneBatchesAgree() {
        learn(1);
        nowNanos += 3_000 * MILLI;
        assertThat(fill()).isEqualTo(27);
        commitAfter(26);
        assertThat(fill()).isOne();
        commitAfter(100);
        assertThat(fill()).isOne();
        commitAfter(100);

        assertThat(window.targetNanos()).isEqualTo(200 * MILLI + SLACK_NANOS);
        assertThat(fill()).isGreaterThan(1);
    }

    @Test
    void twoBatchesInOnePauseAreOneSample() {
        learn(1);
        for (int i = 0; i < 2; i++) {
            window.add(100);
            window.appended(++lastIndex, nowNanos);
        }

        commitAfter(3_000);

        assertThat(window.targetNanos()).isEqualTo(2 * MILLI + SLACK_NANOS);
    }

    @Test
    void aRejectedBatchFreesItsBytes() {
        window.add(VALUE);
        window.rejected();

        assertThat(fill()).isOne();
    }

    @Test
    void theNextLeadershipStartsFromTheMinimum() {
        learn(1);
        fill();

        window.observe(++term, 0, nowNanos);

        assertThat(fill()).isOne();
    }

    private void learn(long loneMillis) {
        for (int i = 0; i < 2; i++) {
            append();
            commitAfter(loneMillis);
        }
    }

    /** Appends as many values as the window admits, and returns their number. */
    private int fill() {
        int count = 0;
        for (; window.admits(VALUE); count++) {
            append();
        }
        return count;
    }

    private void append() {
        window.add(VALUE);
        window.appended(++lastIndex, nowNanos);
    }

    private void commitAfter(long millis) {
        commitIndex = lastIndex;
        nowNanos += millis * MILLI;
        window.observe(term, commitIndex, nowNanos);
    }

    private void commitOneAfter(long millis) {
        nowNanos += millis * MILLI;
        window.observe(term, ++commitIndex, nowNanos);
    }
}
