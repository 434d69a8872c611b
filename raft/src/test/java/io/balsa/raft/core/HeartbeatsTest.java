package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader with commands sends messages without entries. */
class HeartbeatsTest {

    private static final CoreOptions OPTIONS = CoreCluster.usualOptions(3).get(0);
    private static final long STEP_MILLIS = OPTIONS.heartbeatMillis() / 2;

    private final CoreCluster cluster = CoreCluster.of(3);

    @BeforeEach
    void elect() {
        cluster.elect("n1");
        cluster.settle();
    }

    private static boolean isHeartbeat(Message message) {
        return message instanceof Message.AppendEntries append
                && append.entries().isEmpty();
    }

    private long heartbeats() {
        return cluster.inFlight().stream().filter(HeartbeatsTest::isHeartbeat).count();
    }

    @Test
    void aBusyLeaderKeepsItsLeaseWithOneHeartbeatPerElectionTimeout() {
        long sent = 0;
        for (long now = 0; now < 10 * OPTIONS.electionTimeoutMillis(); now += STEP_MILLIS) {
            cluster.propose("n1", "a");
            cluster.tick("n1", STEP_MILLIS);
            sent += heartbeats();
            cluster.settle();
            assertThat(now == 0 || cluster.server("n1").core().leaseMillis() > OPTIONS.electionTimeoutMillis() / 2)
                    .isTrue();
        }
        assertThat(sent / 2).isBetween(8L, 10L);
    }

    @Test
    void followersThatDoNotAcknowledgeEntriesGetAHeartbeatInTime() {
        for (long now = 0; now < OPTIONS.electionTimeoutMillis() / 2; now += STEP_MILLIS) {
            cluster.propose("n1", "a");
            cluster.tick("n1", STEP_MILLIS);
        }
        assertThat(heartbeats()).isGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "idle, 0, 1, 1, 2",
        "distant, 8, 8, 9, 2",
        "one slow sync, 1, 1, 9, 2",
        "loaded, 1, 7, 9, 6",
        "relieved, 9, 9, 1, 2"
    })
    void onlyLastingQueuesDelayTheNoticeOfACommit(String host, long first, long second, long third, long delayMillis) {
        CommitNotice notice = new CommitNotice();
        List.of(first, second, third).forEach(millis -> notice.measure(millis, 0));
        assertThat(notice.delayMillis()).as(host).isEqualTo(delayMillis);
    }

    @Test
    void aLinkThatStaysSlowStopsDelayingNotices() {
        CommitNotice notice = new CommitNotice();
        notice.measure(1, 0);
        notice.measure(30, 1_000);
        notice.measure(30, 30_000);
        assertThat(notice.delayMillis()).isEqualTo(2);
    }

    @Test
    void aDelayedNoticeIsStillSent() {
        for (int i = 0; i < 2; i++) {
            cluster.propose("n1", "a");
            cluster.tick("n1", 4);
            cluster.settle();
        }
        cluster.tick("n1", 3);
        assertThat(heartbeats()).isZero();
        cluster.tick("n1", 1);
        assertThat(heartbeats()).isEqualTo(2);
    }
}
