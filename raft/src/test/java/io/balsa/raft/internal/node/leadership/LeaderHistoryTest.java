package io.balsa.raft.internal.node.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.node.Leadership;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderHistoryTest {
    private static final Instant START = Instant.parse("2026-01-01T10:00:00Z");

    private long nanos = Long.MAX_VALUE - 5;
    private final LeaderHistory history = new LeaderHistory(() -> nanos, () -> START.plusNanos(passed()));

    private long passed() {
        return nanos - (Long.MAX_VALUE - 5);
    }

    @Test
    void hasTheLeadersWithTheTimesBetweenThem() {
        after(1);
        knows("n1", 1);
        after(10);
        knowsNone(2);
        after(2);
        // An election without a result.
        knowsNone(3);
        after(3);
        assertThat(history.unchanged()).isEqualTo(seconds(5));
        knows("n2", 4);
        after(7);

        assertThat(history.unchanged()).isEqualTo(seconds(7));
        assertThat(history.leaderships())
                .containsExactly(
                        new Leadership(NodeId.of("n2"), 4, START.plusSeconds(16), seconds(7), seconds(5)),
                        new Leadership(NodeId.of("n1"), 1, START.plusSeconds(1), seconds(10), seconds(1)));
    }

    @Test
    void aLeaderThatIsElectedAgainHasAnotherLeadership() {
        knows("n1", 1);
        after(10);
        knows("n1", 2);
        after(5);
        // Its role has changed, and nothing else.
        knows("n1", 2);

        assertThat(history.leaderships()).extracting(Leadership::term).containsExactly(2L, 1L);
        assertThat(history.leaderships().get(0).leaderlessBefore()).isZero();
        assertThat(history.unchanged()).isEqualTo(seconds(15));
    }

    @Test
    void withoutALeaderTheLastOneHasEnded() {
        assertThat(history.leaderships()).isEmpty();
        knows("n1", 1);
        after(1);
        knowsNone(2);
        after(9);
        assertThat(history.leaderships().get(0).lasted()).isEqualTo(seconds(1));
    }

    @Test
    void aFailoverCountsFromTheLastMessageOfTheLeader() {
        knows("n1", 1);
        after(10);
        history.heardFrom(NodeId.of("n1"));
        after(3);
        knowsNone(2);
        after(1);
        history.heardFrom(NodeId.of("n2"));
        knows("n2", 2);
        after(5);
        history.heardFrom(NodeId.of("n2"));
        after(2);
        history.heardFrom(NodeId.of("n3"));
        knows("n3", 3);

        assertThat(history.leaderships())
                .extracting(Leadership::leaderlessBefore)
                .containsExactly(seconds(2), seconds(4), seconds(0));
        assertThat(history.leaderships())
                .extracting(Leadership::lasted)
                .containsExactly(seconds(0), seconds(5), seconds(10));
    }

    @Test
    void forgetsTheFirstLeaders() {
        for (int term = 1; term <= 2 * LeaderHistory.MOST; term++) {
            knows("n" + term % 3, term);
        }
        assertThat(history.leaderships()).hasSize(LeaderHistory.MOST);
        assertThat(history.leaderships().get(0).term()).isEqualTo(2 * LeaderHistory.MOST);
    }

    private void after(int seconds) {
        nanos += seconds(seconds).toNanos();
    }

    private static Duration seconds(int seconds) {
        return Duration.ofSeconds(seconds);
    }

    private void knows(String leader, long term) {
        history.note(new Ready.RoleChange(Role.FOLLOWER, term, Optional.of(NodeId.of(leader))));
    }

    private void knowsNone(long term) {
        history.note(new Ready.RoleChange(Role.CANDIDATE, term, Optional.empty()));
    }
}
