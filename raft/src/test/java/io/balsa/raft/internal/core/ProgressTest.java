package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When entries are sent while another message with entries is in flight. */
class ProgressTest {
    private static final long GATHERING_MILLIS = 1;
    private static final long MANY_BYTES = 8 << 10;

    private final Progress progress = new Progress(1, new Inflights(3, 1 << 20), GATHERING_MILLIS, 0);

    ProgressTest() {
        progress.accepted(0);
    }

    @Test
    void fewEntriesWaitForTheResponseButNotForLong() {
        assertThat(progress.maySendEntries(1, 0)).as("nothing is under way").isTrue();
        progress.sent(1, 1, 0);
        assertThat(progress.maySendEntries(MANY_BYTES - 1, 0)).isFalse();
        assertThat(progress.millisUntilGathered(2, 0)).isEqualTo(GATHERING_MILLIS);
        assertThat(progress.maySendEntries(1, GATHERING_MILLIS)).isTrue();
        progress.accepted(1);
        assertThat(progress.maySendEntries(1, 0)).as("the answer is there").isTrue();
    }

    @Test
    void manyEntriesDoNotWaitUntilTooManyMessagesAreUnderWay() {
        for (int message = 1; message <= 3; message++) {
            assertThat(progress.maySendEntries(MANY_BYTES, 0)).isTrue();
            progress.sent(message, MANY_BYTES, 0);
        }
        assertThat(progress.maySendEntries(MANY_BYTES, 0)).isFalse();
    }

    /** With many reads, the next heartbeat leaves before the first is answered. */
    @Test
    void theRoundTripIsThatOfOneHeartbeatAtATime() {
        progress.roundBegins(1, 1_000);
        progress.roundBegins(2, 1_200);
        progress.heard(0, 1_250, 1_250);
        assertThat(progress.roundTripMillis()).isZero();
        progress.heard(1, 1_300, 1_300);
        assertThat(progress.roundTripMillis()).isEqualTo(300);
        progress.heard(2, 1_500, 1_500);
        progress.roundBegins(3, 2_000);
        progress.heard(3, 2_005, 2_005);
        assertThat(progress.roundTripMillis()).isEqualTo(5);
        progress.roundBegins(4, 3_000);
        progress.lostHeartbeats();
        progress.heard(4, 90_000, 90_000);
        assertThat(progress.roundTripMillis()).isEqualTo(5);
    }
}
