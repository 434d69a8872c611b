package io.balsa.raft.internal.node.apply;

import static io.balsa.raft.internal.node.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.node.TestSnapshots;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.raft.node.CompactionPolicy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The applier and the writer of its snapshots, in turns on one thread. */
class ApplierSnapshotTest {
    private final TestMachine machine = new TestMachine();
    private final TestSnapshots snapshots = new TestSnapshots();
    private final Signal wakeup = () -> {};
    private SnapshotWriter writer = writer(new CompactionPolicy(1 << 20, 3, 0));
    private long nowNanos;
    private long nanosPerLook;
    private final Applier applier = new Applier(
            machine,
            0,
            new SnapshotTaker(Configuration.of(List.of(NodeId.of("n1"))), Optional.empty(), Optional.of(writer)),
            new AppendedProposals(Optional::empty),
            () -> nowNanos += nanosPerLook,
            wakeup,
            wakeup);

    private SnapshotWriter writer(CompactionPolicy policy) {
        LogRetention retention = new LogRetention(policy, new TestLog(), snapshots);
        return new SnapshotWriter(snapshots, retention, Long.MAX_VALUE, () -> 0, wakeup, new Reports(wakeup));
    }

    private static List<LogEntry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> new LogEntry(index, 1, EntryType.COMMAND, index, bytes("add w" + index)))
                .toList();
    }

    /** A large state takes long to cut, and the other tasks on the thread must not wait for that. */
    @Test
    void theTurnThatCutsASnapshotIsAnnouncedAsLong() {
        applier.committed(entries(1, 4));
        applier.committed(entries(5, 5));
        assertThat(applier.mayTakeLong()).isFalse();

        assertThat(applier.doWork()).isPositive();
        assertThat(applier.lastApplied())
                .as("nothing is applied beyond where it is cut")
                .isEqualTo(3);
        assertThat(applier.mayTakeLong()).isTrue();
        assertThat(writer.doWork()).as("cut in this round").isZero();

        assertThat(applier.doWork()).isPositive();
        assertThat(applier.mayTakeLong()).isFalse();
        assertThat(applier.lastApplied()).isEqualTo(5);
        assertThat(machine.words()).containsExactly("w1", "w2", "w3", "w4", "w5");
        assertThat(writer.doWork()).isEqualTo(1);
        assertThat(snapshots.latestIndex()).isEqualTo(3);
    }

    private void applyUntilASnapshotIsDue(long first) {
        applier.committed(entries(first, first + 2));
        applier.doWork();
        assertThat(applier.lastApplied()).isEqualTo(first + 2);
    }

    private void cutAndWrite() {
        applier.doWork();
        assertThat(writer.doWork()).isEqualTo(1);
    }

    @Test
    void onlyOutputDuringTheCutDefersItsSyncs() throws IOException {
        applyUntilASnapshotIsDue(1);
        cutAndWrite();
        assertThat(snapshots.withDeferredSyncs()).isZero();

        SnapshotTarget duringTheCut =
                writer.newAttempt(snapshots.latest().orElseThrow().metadata(), Runnable::run);
        duringTheCut.output().write(1);
        assertThat(snapshots.withDeferredSyncs()).isOne();
    }

    @Test
    void aSnapshotThatWasQuickToCutIsNotAnnouncedAsLong() {
        applyUntilASnapshotIsDue(1);
        assertThat(applier.mayTakeLong()).as("nothing is known yet").isTrue();
        cutAndWrite();
        applyUntilASnapshotIsDue(4);
        assertThat(applier.mayTakeLong()).as("after a quick one").isFalse();
        nanosPerLook = TimeUnit.MILLISECONDS.toNanos(1);
        cutAndWrite();
        applyUntilASnapshotIsDue(7);
        assertThat(applier.mayTakeLong()).as("after a slow one").isTrue();
        assertThat(snapshots.latestIndex()).isEqualTo(6);
    }

    @Test
    void afterManyEntriesASnapshotIsAnnouncedAsLongAgain() {
        Configuration one = Configuration.of(List.of(NodeId.of("n1")));
        writer = writer(new CompactionPolicy(Long.MAX_VALUE, 1_000_000, 0));
        SnapshotTaker taker = new SnapshotTaker(one, Optional.empty(), Optional.of(writer));
        taker.applied(applied(1));
        taker.request();
        assertThat(taker.mayTakeLong()).isTrue();
        taker.cut(machine, () -> 0, Runnable::run);
        writer.doWork();

        taker.applied(applied(2));
        taker.request();
        assertThat(taker.mayTakeLong()).as("after a quick one").isFalse();
        taker.cut(machine, () -> 0, Runnable::run);
        writer.doWork();

        for (int i = 0; i <= 100_000; i++) {
            taker.applied(applied(3 + i));
        }
        taker.request();
        assertThat(taker.mayTakeLong()).as("so much later").isTrue();
        taker.cut(machine, () -> 0, Runnable::run);
        writer.doWork();

        taker.restored(new SnapshotMetadata(200_000, 1, 0, one));
        taker.applied(applied(200_001));
        taker.request();
        assertThat(taker.mayTakeLong())
                .as("of a state that was replaced by another's")
                .isTrue();
    }

    @Test
    void aCostlyLogIsCompactedWhenMostOfItWouldGo() {
        Configuration one = Configuration.of(List.of(NodeId.of("n1")));
        writer = writer(new CompactionPolicy(Long.MAX_VALUE, Long.MAX_VALUE, 3));
        SnapshotTaker taker = new SnapshotTaker(one, Optional.empty(), Optional.of(writer));
        long entryBytes = applied(1).sizeInBytes();
        snapshots.setCostlyLogBytes(2 * entryBytes);
        taker.applied(applied(2));
        taker.applied(applied(3));
        assertThat(taker.isDue()).as("while as many entries would stay").isFalse();
        taker.applied(applied(4));
        assertThat(taker.isDue()).isTrue();
        taker.cut(machine, () -> 0, Runnable::run);
        writer.doWork();

        snapshots.setCostlyLogBytes(5 * entryBytes);
        for (int i = 5; i <= 8; i++) {
            taker.applied(applied(i));
        }
        assertThat(taker.isDue()).as("while the log is small").isFalse();
        taker.applied(applied(9));
        assertThat(taker.isDue()).isTrue();
    }

    private LogEntry applied(long index) {
        LogEntry entry = new LogEntry(index, 1, EntryType.NO_OP, index, new byte[0]);
        machine.apply(entry);
        return entry;
    }

    @Test
    void aRequestedSnapshotIsAnnouncedToo() {
        applier.takeSnapshot();
        applier.doWork();
        assertThat(applier.mayTakeLong())
                .as("there is nothing yet to take one of")
                .isFalse();
        applier.committed(entries(1, 2));
        applier.doWork();

        applier.takeSnapshot();
        applier.committed(entries(3, 3));
        applier.doWork();
        assertThat(applier.mayTakeLong()).isTrue();
        assertThat(applier.lastApplied()).isEqualTo(2);
        applier.doWork();
        writer.doWork();
        assertThat(snapshots.latestIndex()).isEqualTo(2);
        assertThat(applier.lastApplied()).isEqualTo(3);
    }
}
