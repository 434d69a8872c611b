package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries, results and snapshots in progress stay within their shares of the memory budget. */
class NodeMemoryTest {
    private static final CompactionPolicy OFTEN = new CompactionPolicy(1 << 30, 3, 0);
    private static final byte[] SMALL = new byte[1];
    private static final byte[] LARGE = new byte[1 << 20];

    private final MemoryLogStorage log = new MemoryLogStorage();
    private final TestSnapshots snapshots = new TestSnapshots();

    @Test
    void applyingWaitsWhileASnapshotRetainsItsShareAndHeartbeatsAreStillAcknowledged() {
        SteppedNode node = SteppedNode.follower(OFTEN, log, snapshots);
        MemoryShare share = node.budget.share(MemoryBudget.Use.SNAPSHOTS);
        node.writes = false;
        node.machine.retainedPerEntry = 1 << 20;
        for (int i = 0; i < 50; i++) {
            node.sent.clear();
            node.replicate(SMALL);
            assertThat(node.sent).isNotEmpty();
        }
        assertThat(share.usedBytes()).isBetween(share.limitBytes() / 2, share.limitBytes());
        assertThat(node.parts.applier.lastApplied()).isEqualTo(3 + 5);
        assertThat(node.parts.applier.idleNanos()).isLessThanOrEqualTo(1_000_000);

        node.writes = true;
        node.run();
        assertThat(node.parts.applier.lastApplied()).isEqualTo(50);
        assertThat(share.usedBytes()).isZero();
    }

    @Test
    void aLeaderRejectsCommandsBeforeKeepAlivesWouldHaveToWait() {
        SteppedNode node = SteppedNode.leader(OFTEN, log, snapshots);
        node.writes = false;
        node.machine.retainedPerEntry = 100_000;
        ClientResponse last = null;
        for (int i = 0; i < 100; i++) {
            last = node.propose(SMALL, false);
        }
        assertThat(last).isInstanceOf(ClientResponse.Busy.class);
        for (int i = 0; i < 100; i++) {
            node.pass(100);
        }
        assertThat(node.leads()).isTrue();
        assertThat(node.propose(SMALL, true)).isInstanceOf(ClientResponse.Applied.class);
    }

    /** Lets keep-alives wait for the writer for some time, and then gives it one turn. */
    private static void holdEntries(SteppedNode node, int millis) {
        for (int i = 0; i < 10; i++) {
            node.propose(SMALL, true);
        }
        for (int passed = 0; passed < millis; passed += 100) {
            node.pass(100);
        }
        node.writeOnce();
        node.run();
    }

    private SteppedNode leaderWithASlowWriter() {
        SteppedNode node = SteppedNode.leader(new CompactionPolicy(1 << 20, 100, 0), log, snapshots);
        node.writes = false;
        node.machine.stateBytes = 1_000;
        node.machine.retainedPerEntry = 1 << 20;
        while (node.machine.openSnapshots == 0) {
            node.propose(SMALL, true);
        }
        return node;
    }

    @Test
    void aSnapshotThatHoldsEntriesBrieflyIsFinished() {
        holdEntries(leaderWithASlowWriter(), 200);
        assertThat(snapshots.published()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatHoldsEntriesTooLongIsTakenAgainAfterThem(boolean wrapsFailures) {
        SteppedNode node = leaderWithASlowWriter();
        node.machine.wrapsFailures = wrapsFailures;
        holdEntries(node, 400);
        assertThat(snapshots.published()).isZero();
        assertThat(node.parts.applier.lastApplied()).isEqualTo(log.lastIndex());
        node.writeOnce();
        assertThat(snapshots.latestIndex()).isEqualTo(log.lastIndex());
    }

    @Test
    void aLeaderCancelsEverySnapshotThatHoldsKeepAlives() {
        SteppedNode node = leaderWithASlowWriter();
        for (int attempt = 0; attempt < 5; attempt++) {
            holdEntries(node, 400);
            assertThat(node.parts.applier.lastApplied()).isEqualTo(log.lastIndex());
            assertThat(snapshots.published()).isZero();
        }
    }

    @Test
    void duringTheNextAttemptALeaderRejectsCommandsEarlier() {
        SteppedNode node = leaderWithASlowWriter();
        holdEntries(node, 400);
        node.machine.retainedPerEntry = 100_000;
        for (int i = 0; i < 100; i++) {
            node.propose(SMALL, false);
        }
        MemoryShare share = node.budget.share(MemoryBudget.Use.SNAPSHOTS);
        assertThat(share.usedBytes()).isBetween(share.limitBytes() / 8, share.limitBytes() / 4);
        node.writeOnce();
        assertThat(snapshots.published()).isEqualTo(1);
    }

    @Test
    void underSteadyOverwritesAFollowerFinishesEveryThirdSnapshot() {
        SteppedNode node = SteppedNode.follower(new CompactionPolicy(1 << 20, 100, 0), log, snapshots);
        node.writes = false;
        node.machine.stateBytes = 1_000;
        node.machine.retainedPerEntry = 1 << 20;
        while (node.machine.openSnapshots == 0) {
            node.replicate(SMALL);
        }
        for (int attempt = 1; attempt <= 3; attempt++) {
            for (int i = 0; i < 35; i++) {
                node.replicate(SMALL);
                node.pass(100);
            }
            node.writeOnce();
            node.run();
            assertThat(snapshots.published()).isEqualTo(attempt / 3);
        }
    }

    @Test
    void aReceivedSnapshotCancelsTheOneThatRetainsTheFormerState() throws IOException {
        SteppedNode node = SteppedNode.follower(OFTEN, log, snapshots);
        node.writes = false;
        node.machine.stateBytes = 1_000;
        for (int i = 0; i < 3; i++) {
            node.replicate(SMALL);
        }
        assertThat(node.machine.openSnapshots).isEqualTo(1);
        node.install(received(100));
        assertThat(node.parts.applier.lastApplied()).isEqualTo(3);

        node.writes = true;
        node.run();
        assertThat(node.parts.applier.lastApplied()).isEqualTo(100);
        assertThat(node.machine.openSnapshotsAtRestore).isZero();
        assertThat(node.machine.writtenBytes).isZero();
        assertThat(node.parts.snapshotWriter.orElseThrow().isReady()).isTrue();
    }

    private SnapshotDescription received(long index) throws IOException {
        Configuration members = Configuration.of(List.of(SteppedNode.SELF, SteppedNode.LEADER));
        try (SnapshotStorage.Writing writing = snapshots.write(new SnapshotMetadata(index, 1, 0, members))) {
            new DataOutputStream(writing.output()).writeLong(index);
            return writing.publish();
        }
    }

    @Test
    void largeResultsOfOneBatchAreHandedOverOneByOne() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        node.machine.resultBytes = 1 << 20;
        AtomicInteger pending = new AtomicInteger();
        node.machine.beforeApply = () -> assertThat(pending.getAndIncrement()).isZero();
        for (int i = 0; i < 20; i++) {
            CompletableFuture<?> unused = node.submit(SMALL, false).thenRun(pending::decrementAndGet);
        }
        node.pass(2);
        assertThat(node.parts.applier.lastApplied()).isGreaterThan(20);
    }

    @Test
    void aLeaderHoldsLargeEntriesForAtMostHalfOfTheShare() {
        SteppedNode node = SteppedNode.leader(CompactionPolicy.DEFAULT, log, snapshots);
        MemoryShare share = node.budget.share(MemoryBudget.Use.LOG);
        List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();
        // Upkeep passes the commit window, so only the share limits it, as on a fast network.
        for (int i = 0; i < 60; i++) {
            responses.add(node.submit(LARGE, true));
        }
        node.parts.driver.doWork();
        assertThat(share.usedBytes()).isBetween(share.limitBytes() / 8, share.limitBytes() / 2);
        node.pass(2);
        assertThat(responses).allMatch(CompletableFuture::isDone);
    }

    @Test
    void replayReadsALongLogInSmallSteps() {
        SteppedNode before = SteppedNode.follower(CompactionPolicy.DEFAULT, log, snapshots);
        for (int i = 0; i < 60; i++) {
            before.replicate(LARGE);
        }
        SteppedNode node = SteppedNode.follower(CompactionPolicy.DEFAULT, log, snapshots);
        MemoryShare share = node.budget.share(MemoryBudget.Use.LOG);
        AtomicLong max = new AtomicLong();
        node.machine.beforeApply = () -> max.accumulateAndGet(share.usedBytes(), Math::max);
        node.replicate(SMALL);
        assertThat(node.parts.applier.lastApplied()).isEqualTo(61);
        assertThat(max.get()).isBetween((long) LARGE.length, share.limitBytes() / 6);
    }
}
