package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The size of the log is bounded in terms of the state's size. All entries share one array, so a large log costs the test nothing. */
class LogRetentionTest {
    private static final long MIB = 1 << 20;
    private static final byte[] VALUE = new byte[500_000];

    private final MemoryLogStorage log = new MemoryLogStorage();
    private final TestSnapshots snapshots = new TestSnapshots();

    /** Writes the value many times, and returns the largest size of the log. */
    private static long write(SteppedNode node, int times) {
        long max = 0;
        for (int i = 0; i < times; i++) {
            assertThat(node.propose(VALUE, false)).isInstanceOf(ClientResponse.Applied.class);
            max = Math.max(max, node.logBytes());
        }
        return max;
    }

    @Test
    void largeEntriesBeforeASnapshotAreKeptUpToHalfOfTheInterval() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        assertThat(write(node, 1_200)).isBetween(94 * MIB, 96 * MIB);
    }

    @Test
    void aHostTrimsAnIdleLogRepeatedlyWithOneSnapshot() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        write(node, 64);

        for (int kept : new int[] {16, 4, 1}) {
            CompletableFuture<?> trimmed =
                    node.parts.snapshotWriter.orElseThrow().trimLog(node.parts.applier::lastApplied);
            node.run();
            assertThat(trimmed).isCompleted();
            assertThat(log.lastIndex() + 1 - log.firstIndex()).isEqualTo(kept);
        }

        assertThat(snapshots.published()).isEqualTo(1);
        write(SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots), 1);
    }

    @Test
    void aHostIsNotChargedForAChosenPolicyOrTwiceTheState() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        node.machine.stateBytes = 1 << 20;
        write(node, 140);
        LogRetention retention = node.parts.snapshotWriter.orElseThrow().retention();

        assertThat(node.logBytes() - retention.chargedBytes(MIB)).isBetween(2 * MIB, 3 * MIB);
        assertThat(new LogRetention(new CompactionPolicy(MIB, 1, 1), log, snapshots).chargedBytes(MIB))
                .isZero();
        assertThat(retention.trim(snapshots.latestIndex() - 1))
                .as("not installed yet")
                .isEmpty();
    }

    @Test
    void aShorterIntervalKeepsLess() {
        SteppedNode node = SteppedNode.leader(new CompactionPolicy(4 * MIB, 1_000_000, 10_000), log, snapshots);
        assertThat(write(node, 100)).isLessThanOrEqualTo(6 * MIB);
    }

    @Test
    void theBoundHoldsOverRestarts() {
        for (int run = 0; run < 12; run++) {
            assertThat(write(SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots), 100))
                    .isLessThanOrEqualTo(96 * MIB);
        }
    }

    @Test
    void aChosenNumberOfEntriesIsKeptWhateverTheirSize() {
        write(SteppedNode.leader(new CompactionPolicy(4 * MIB, 1_000_000, 300), log, snapshots), 400);
        assertThat(snapshots.latestIndex() + 1 - log.firstIndex()).isEqualTo(300);
    }

    @Test
    void aLogInMemoryWithLargeEntriesStaysSmall() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, new MemorySnapshotStorage());
        assertThat(write(node, 300)).isLessThanOrEqualTo(12 * MIB);
    }

    @Test
    void thePaddingOfSmallEntriesCountsTowardsTheInterval() {
        TestLog padded = new TestLog();
        padded.setBytesPerEntry(4096);
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, padded, snapshots);
        for (int i = 0; i < 50_000; i++) {
            node.propose(new byte[1], false);
        }
        assertThat(node.logBytes()).isLessThanOrEqualTo(100 * MIB);
    }

    @Test
    void snapshotsOfALargeStateWriteNoMoreThanTheLog() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        node.machine.stateBytes = 80 << 20;
        write(node, 135);
        assertThat(snapshots.published()).isEqualTo(1);
        write(node, 160);
        assertThat(snapshots.published()).as("after 76 MiB of log").isEqualTo(1);
        write(node, 10);
        assertThat(snapshots.published()).as("after 81 MiB of log").isEqualTo(2);
    }

    @Test
    void aLeaderWithASlowSnapshotWriterRejectsCommandsButNoKeepAlives() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        node.writes = false;
        ClientResponse last = null;
        for (int i = 0; i < 600; i++) {
            last = node.propose(VALUE, false);
        }
        assertThat(node.logBytes()).isBetween(128 * MIB, 130 * MIB);
        assertThat(last).isInstanceOfSatisfying(ClientResponse.Busy.class, busy -> assertThat(busy.toString())
                .contains("snapshot", "a retry can succeed"));
        assertThat(node.propose(new byte[1], true)).isInstanceOf(ClientResponse.Applied.class);

        node.writes = true;
        node.run();
        write(node, 1);
    }

    @Test
    void aFollowerWithASlowSnapshotWriterTakesOnlyHeartbeatsAlsoAfterARestart() {
        for (int run = 0; run < 3; run++) {
            SteppedNode node = SteppedNode.follower(CompactionPolicy.DEFAULT, log, snapshots);
            node.writes = false;
            for (int i = 0; i < 600; i++) {
                node.sent.clear();
                node.replicate(VALUE);
            }
            long limit = (128 + 16) * MIB + node.parts.logWriter.maxQueuedBytes();
            assertThat(node.logBytes()).isBetween(limit, limit + 3 * MIB);
            assertThat(node.sent)
                    .as("a response would bring the entries again at once")
                    .isEmpty();
            node.heartbeat();
            assertThat(node.sent)
                    .hasOnlyElementsOfType(Message.AppendEntriesAccepted.class)
                    .isNotEmpty();
        }
        SteppedNode node = SteppedNode.follower(CompactionPolicy.DEFAULT, log, snapshots);
        long last = log.lastIndex();
        node.replicate(VALUE);
        node.replicate(VALUE);
        assertThat(log.lastIndex()).isEqualTo(last + 2);
    }

    @Test
    void aFollowerTakesTheKeepAlivesOfALeaderWhoseLogIsFull() {
        SteppedNode leader = SteppedNode.leader(CompactionPolicy.DEFAULT, new MemoryLogStorage(), new TestSnapshots());
        SteppedNode follower = SteppedNode.follower(CompactionPolicy.DEFAULT, log, snapshots);
        leader.writes = false;
        follower.writes = false;
        while (leader.propose(VALUE, false) instanceof ClientResponse.Applied) {
            follower.replicate(VALUE);
        }
        long last = log.lastIndex();
        for (int i = 0; i < 1_000; i++) {
            follower.replicate(new byte[100]);
        }
        assertThat(follower.parts.applier.lastApplied()).isEqualTo(last + 1_000);
    }

    @Test
    void aLeaderWithAFullLogCancelsASnapshotThatHoldsKeepAlivesAndFinishesTheNext() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        node.writes = false;
        for (int i = 0; i < 300; i++) {
            node.propose(VALUE, false);
        }
        node.machine.retainedPerEntry = MIB;
        assertThat(node.propose(new byte[1], true)).isNull();
        for (int i = 0; i < 4; i++) {
            node.pass(100);
        }
        node.writeOnce();
        node.run();
        assertThat(node.parts.applier.lastApplied()).isEqualTo(log.lastIndex());
        assertThat(snapshots.published()).isZero();
        assertThat(node.propose(VALUE, false)).isInstanceOf(ClientResponse.Busy.class);
        node.writeOnce();
        assertThat(snapshots.published()).isEqualTo(1);
    }

    @Test
    void aNodeWhoseSnapshotsFailKeepsTakingCommands() {
        snapshots.setFull(true);
        assertThat(write(SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots), 400))
                .isGreaterThan(150 * MIB);
    }

    @Test
    void aSnapshotIsObsoleteForTransfersOnceTheLogAfterItIsFull() {
        SteppedNode node = SteppedNode.leader(new CompactionPolicy(64 * MIB, 1_000_000, 1_000), log, snapshots);
        LogRetention retention = node.parts.snapshotWriter.orElseThrow().retention();
        write(node, 135);
        long first = snapshots.latestIndex();
        write(node, 260);
        assertThat(retention.isObsolete(first)).isFalse();
        write(node, 10);
        assertThat(retention.isObsolete(first)).isTrue();
        assertThat(retention.isObsolete(snapshots.latestIndex())).isFalse();
    }
}
