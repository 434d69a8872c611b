package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.node.RaftOptions;
import io.balsa.simulation.DistantFollower.Link;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that lacks the whole state catches up over a link with a given bandwidth and round trip. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedCatchUpTest {
    private static final long KB = 1_000;
    private static final long MB = 1_000 * KB;
    private static final long MIB = 1 << 20;
    private static final long GIGABIT = 125 * MB;
    private static final long STATE_BYTES = 100 * MB;
    private static final long WRITE_BYTES_PER_SECOND = 20 * MB;

    /** What operations.md allows while snapshots are sent, without its constant for the segments of a log on disk. */
    private static final long MAX_LOG_BYTES = 4 * STATE_BYTES;

    private DistantFollower cluster;

    private void begin(long stateBytes, long roundTripMillis, long heapMib) {
        cluster = new DistantFollower(stateBytes, new Link(roundTripMillis), RaftOptions.builder(), heapMib * MIB);
    }

    private long awaitSnapshot() {
        return cluster.await(Duration.ofSeconds(100), () -> cluster.installedSnapshots() > 0);
    }

    @ParameterizedTest
    @CsvSource({"1024, 200, 2.9, 3.5", "1024, 40, 2, 3.5", "256, 200, 1.75, 2", "64, 200, 0.9, 1"})
    void eachRoundTripMovesTheWindowThatTheHeapAllows(
            long heapMib, long roundTripMillis, double minMib, double maxMib) {
        begin(STATE_BYTES, roundTripMillis, heapMib);
        cluster.setLink(GIGABIT);
        cluster.await(Duration.ofSeconds(5), () -> cluster.chunkBytes > 0);

        double roundTrips = (double) awaitSnapshot() / roundTripMillis;

        assertThat(STATE_BYTES / roundTrips / MIB).isBetween(minMib, maxMib);
    }

    @ParameterizedTest
    @CsvSource({"12500, 200, 250", "1250, 40, 300", "250, 40, 550", "30, 40, 4500"})
    void aSlowLinkIsFilledWithoutRetransmissionsAndHeartbeatsPass(
            long linkKb, long roundTripMillis, long maxHeartbeatDelayMillis) {
        long stateBytes = 20 * linkKb * KB;
        begin(stateBytes, roundTripMillis, 1024);
        cluster.setLink(linkKb * KB);

        assertThat(awaitSnapshot()).isLessThan(23_000);
        assertThat(cluster.chunkBytes).isEqualTo(stateBytes);
        assertThat(cluster.maxHeartbeatDelayNanos / DistantFollower.MILLI).isLessThan(maxHeartbeatDelayMillis);
    }

    /** A host sends the snapshots of up to four groups at once. */
    @Test
    void groupsThatShareASlowLinkLetHeartbeatsPass() {
        Link link = new Link(40);
        List<DistantFollower> groups = Stream.generate(
                        () -> new DistantFollower(5 * MB, link, RaftOptions.builder(), 1024 * MIB))
                .limit(4)
                .toList();
        cluster = groups.get(0);
        cluster.setLink(1250 * KB);

        cluster.await(Duration.ofSeconds(17), () -> groups.stream().allMatch(group -> group.installedSnapshots() > 0));

        for (DistantFollower group : groups) {
            assertThat(group.chunkBytes).isEqualTo(5 * MB);
            assertThat(group.maxHeartbeatDelayNanos / DistantFollower.MILLI).isLessThan(750);
        }
    }

    /** With a small inbox, a follower queues eight chunks and drops the rest, as earlier versions always do. */
    @ParameterizedTest
    @CsvSource({"1, 20, 2", "40, 100, 9", "200, 30, 15"})
    void aFollowerWithAShortQueueAndAStallingDiskIsNotOverrun(
            long roundTripMillis, long maxStallMillis, long maxSeconds) {
        cluster = new DistantFollower(
                STATE_BYTES, new Link(roundTripMillis), RaftOptions.builder().inboxBytes(16 * MIB), 1024 * MIB);
        cluster.maxStallMillis = maxStallMillis;
        cluster.setLink(GIGABIT);

        assertThat(awaitSnapshot()).isLessThan(maxSeconds * 1_000);
        assertThat(cluster.chunkBytes).isLessThan(STATE_BYTES * 5 / 4);
    }

    @Test
    void aLinkThatSlowsDownUnderAFullWindowGetsNoRetransmissions() {
        begin(20 * MB, 200, 1024);
        cluster.setLink(GIGABIT);
        cluster.await(Duration.ofSeconds(5), () -> cluster.chunkBytes > 10 * MB);
        cluster.setLink(200 * KB);

        awaitSnapshot();

        assertThat(cluster.chunkBytes).isEqualTo(20 * MB);
    }

    /** The last two rows have a transfer that is slower than the writes: by its window, and by the rate limit. */
    @ParameterizedTest
    @CsvSource({
        "125, 40, 1024, 64, 4",
        "50, 40, 1024, 64, 8",
        "30, 40, 1024, 64, 22",
        "125, 200, 1024, 64, 20",
        "125, 40, 1024, 8, 22"
    })
    void aMemberConvergesWithOneSnapshotIfItsLinkIsFasterThanTheWrites(
            long linkMb, long roundTripMillis, long heapMib, long rateLimitMib, long maxSeconds) {
        cluster = new DistantFollower(
                STATE_BYTES,
                new Link(roundTripMillis),
                RaftOptions.builder().maxSnapshotBytesPerSecond(rateLimitMib * MIB),
                heapMib * MIB);
        writeUntilTheSnapshotIsOld();
        cluster.setLink(linkMb * MB);

        cluster.await(
                Duration.ofSeconds(maxSeconds),
                () -> cluster.lagBytes() < WRITE_BYTES_PER_SECOND * (roundTripMillis + 50) / 1_000);

        assertThat(cluster.installedSnapshots()).isOne();
        assertThat(cluster.maxLogBytes).isLessThan(MAX_LOG_BYTES);
        assertThat(cluster.rejectedWrites).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0", "5"})
    void aMemberThatStopsOrFallsBehindAfterItsSnapshotLosesItsEntries(long linkMb) {
        begin(STATE_BYTES, 40, 1024);
        writeUntilTheSnapshotIsOld();
        cluster.setLink(30 * MB);
        awaitSnapshot();
        cluster.pass(100);
        cluster.setLink(linkMb * MB);

        cluster.await(Duration.ofSeconds(10), () -> cluster.logBytes() < cluster.lagBytes());

        assertThat(cluster.maxLogBytes).isLessThan(MAX_LOG_BYTES);
    }

    @Test
    void aMemberThatStopsAfterItsSnapshotLosesItsEntriesAlsoWithoutWrites() {
        begin(STATE_BYTES, 40, 1024);
        writeUntilTheSnapshotIsOld();
        cluster.setLink(GIGABIT);
        awaitSnapshot();
        cluster.stopWriting();
        cluster.pass(100);
        cluster.setLink(0);

        cluster.pass(4_000);
        cluster.takeSnapshot();
        assertThat(cluster.logBytes()).isGreaterThanOrEqualTo(cluster.lagBytes());

        cluster.pass(1_000);
        cluster.takeSnapshot();
        assertThat(cluster.logBytes()).isLessThan(cluster.lagBytes());
    }

    /** The worst moment for a transfer: the next snapshot is almost due. */
    private void writeUntilTheSnapshotIsOld() {
        cluster.startWriting(WRITE_BYTES_PER_SECOND);
        cluster.pass(4_500);
    }
}
