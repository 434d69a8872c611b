package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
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

    @ParameterizedTest
    @CsvSource({"10000, 1000", "500, 250", "100, 200"})
    void heartbeatsFollowTheShortestElectionTimeout(long timeoutMillis, long intervalMillis) {
        List<NodeId> ids = CoreCluster.ids(2);
        CoreCluster mixed = new CoreCluster(
                List.of(
                        CoreOptions.of(ids.get(0), ids, 1_000, 10_000, 1),
                        CoreOptions.of(ids.get(1), ids, 50, timeoutMillis, 2)),
                new ClusterObserver() {});
        mixed.servers().forEach(CoreServer::start);
        mixed.elect("n1");
        mixed.settle();
        mixed.tick("n1", 1_000);
        mixed.settle();

        mixed.tick("n1", intervalMillis - 1);
        assertThat(mixed.inFlight()).isEmpty();
        mixed.tick("n1", 1);
        assertThat(mixed.inFlight()).anyMatch(HeartbeatsTest::isHeartbeat);
    }

    @Test
    void followersThatDoNotAcknowledgeEntriesGetAHeartbeatInTime() {
        for (long now = 0; now < OPTIONS.electionTimeoutMillis() / 2; now += STEP_MILLIS) {
            cluster.propose("n1", "a");
            cluster.tick("n1", STEP_MILLIS);
        }
        assertThat(heartbeats()).isGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest(name = "asked for {0} ms")
    @CsvSource({"0, 2", "7, 7"})
    void aCommitIsAnnouncedAfterTheDelay(long askedMillis, long delayMillis) {
        cluster.server("n1").core().delayCommitNotices(askedMillis);
        assertCommitIsAnnouncedAfter(delayMillis);
    }

    @Test
    void noDelayHoldsBackTheNextHeartbeat() {
        cluster.server("n1").core().delayCommitNotices(10 * OPTIONS.heartbeatMillis());
        assertCommitIsAnnouncedAfter(OPTIONS.heartbeatMillis());
    }

    @ParameterizedTest(name = "awaits: {0}, delay of {1} ms")
    @CsvSource({"true, 0, 0", "false, 0, 1", "true, 7, 1"})
    void onlyAFollowerThatAwaitsCommitsLearnsOfOneAtOnceUnlessTheHostIsBusy(
            boolean awaits, long delayMillis, long lag) {
        RaftCore leader = cluster.server("n1").core();
        leader.delayCommitNotices(delayMillis);
        leader.setAwaitsCommits(NodeId.of("n2"), awaits);
        cluster.propose("n1", "a");
        cluster.settle();

        assertThat(cluster.server("n2").core().commitIndex()).isEqualTo(leader.commitIndex() - lag);
        assertThat(cluster.server("n3").core().commitIndex()).isEqualTo(leader.commitIndex() - 1);
    }

    @Test
    void aNoticeGetsNoResponseButAHeartbeatWithACommitDoes() {
        cluster.propose("n1", "a");
        cluster.settle();
        cluster.server("n1").core().setAwaitsCommits(NodeId.of("n2"), true);
        cluster.tick("n1", 1);
        assertThat(heartbeats()).isOne();
        cluster.deliver(HeartbeatsTest::isHeartbeat);
        assertThat(cluster.inFlight()).isEmpty();

        cluster.tick("n1", 1);
        cluster.deliver(HeartbeatsTest::isHeartbeat);
        assertThat(cluster.inFlight()).hasSize(2).hasOnlyElementsOfType(Message.AppendEntriesAccepted.class);
    }

    private void assertCommitIsAnnouncedAfter(long millis) {
        cluster.propose("n1", "a");
        cluster.settle();
        cluster.tick("n1", millis - 1);
        assertThat(heartbeats()).isZero();
        cluster.tick("n1", 1);
        assertThat(heartbeats()).isEqualTo(2);
    }
}
