package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import org.junit.jupiter.api.Test;

class CommitAgesTest {
    private static final long MILLI = 1_000_000;

    private final CommitAges commits = new CommitAges();

    private boolean isBehind(long matchIndex, long silentMillis) {
        return commits.isBehind(
                new MemberProgress(NodeId.of("n2"), true, matchIndex, false, "REPLICATE", silentMillis, 1, false));
    }

    @Test
    void oneEntryIsEnoughOnceItIsThreeSecondsOld() {
        commits.observe(10, 0);
        commits.observe(10, 2_999 * MILLI);
        assertThat(isBehind(9, 0)).isFalse();
        commits.observe(10, 3_100 * MILLI);
        assertThat(isBehind(9, 0)).isTrue();
        assertThat(isBehind(10, 0)).isFalse();
    }

    @Test
    void aFollowerMayAlwaysLackThousandsOfRecentEntries() {
        for (long millis = 1; millis < 10_000; millis++) {
            commits.observe(millis * 1_000, millis * MILLI);
            assertThat(isBehind(Math.max(1, millis - 2_999) * 1_000, 0)).isFalse();
        }
        assertThat(isBehind(6_700_000, 0)).isTrue();
    }

    @Test
    void aFollowerThatIsSilentOrUnknownIsNotCalledBehind() {
        commits.observe(10, 0);
        commits.observe(10, 60_000 * MILLI);
        assertThat(isBehind(9, HealthVerdict.SILENT_MILLIS)).isFalse();
        assertThat(isBehind(0, 0)).isFalse();
    }
}
