package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StoppedGroupsTest {
    private final StoppedGroups groups = new StoppedGroups();

    @Test
    void aGroupIsNamedUntilItRestartsOrNoSignCountsAnyMore() {
        groups.stopped("a", 0);
        groups.stopped("b", 0);
        groups.started("a");

        assertThat(groups.hashes(TimeUnit.SECONDS.toNanos(59))).containsExactly(StoppedGroups.hashOf("b"));
        assertThat(groups.hashes(TimeUnit.SECONDS.toNanos(60))).isEmpty();
    }

    @Test
    void ofTooManyGroupsTheLatestAreNamed() {
        for (int i = 0; i <= StoppedGroups.MAX_GROUPS; i++) {
            groups.stopped("group-" + i, i);
        }

        assertThat(groups.hashes(StoppedGroups.MAX_GROUPS))
                .hasSize(StoppedGroups.MAX_GROUPS)
                .doesNotContain(StoppedGroups.hashOf("group-0"));
    }
}
