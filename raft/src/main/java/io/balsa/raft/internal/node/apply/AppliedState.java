package io.balsa.raft.internal.node.apply;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.reads.StateReads;
import io.balsa.raft.internal.node.snapshots.ReceivedSnapshot;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.StateMachine;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Consumer;

/**
 * Advances the state machine by entries and snapshots, responds to the proposals and reads that waited for them, and publishes its progress. Only
 * {@link Applier} advances it, inside its gate; any thread may read the progress.
 */
final class AppliedState {
    private static final byte[] EMPTY = new byte[0];
    private static final AtomicLongFieldUpdater<AppliedState> LAST_APPLIED =
            AtomicLongFieldUpdater.newUpdater(AppliedState.class, "lastApplied");
    private static final AtomicLongFieldUpdater<AppliedState> NEXT_DEADLINE =
            AtomicLongFieldUpdater.newUpdater(AppliedState.class, "nextDeadlineMillis");

    private final StateMachine stateMachine;

    /** The same object if it runs an application's code; otherwise null. */
    private final HostedMachine hosted;

    private final boolean isOnDisk;
    private final SnapshotTaker snapshots;
    private final AppendedProposals proposals;
    private final StateReads reads;
    private final Clock clock;
    private final Activities activities;
    private final ApplyCost cost = new ApplyCost();
    private Consumer<LogEntry> onNoOp = entry -> {};
    private volatile boolean stopping;

    /** The end of the durable log; only kept for a state on disk. */
    private volatile long persistedIndex;

    private volatile long lastApplied;
    /** When this server last applied an entry. */
    private volatile long appliedNanos;

    private volatile long nextDeadlineMillis;

    AppliedState(
            StateMachine stateMachine,
            long appliedIndex,
            SnapshotTaker snapshots,
            AppendedProposals proposals,
            StateReads reads,
            Clock clock,
            Activities activities) {
        this.stateMachine = stateMachine;
        this.hosted = stateMachine instanceof HostedMachine ofApplication ? ofApplication : null;
        this.isOnDisk = hosted != null && hosted.isOnDisk();
        this.lastApplied = appliedIndex;
        this.snapshots = snapshots;
        this.proposals = proposals;
        this.reads = reads;
        this.clock = clock;
        this.activities = activities;
        this.appliedNanos = clock.nanoTime();
        this.nextDeadlineMillis = stateMachine.nextDeadlineMillis();
        if (hosted != null) {
            snapshots.onlyIf(hosted::allowsSnapshot);
        }
        tellMembers();
    }

    long lastApplied() {
        return lastApplied;
    }

    long appliedNanos() {
        return appliedNanos;
    }

    long nextDeadlineMillis() {
        return nextDeadlineMillis;
    }

    ApplyCost cost() {
        return cost;
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    /** Sets the listener for applied no-ops, before the first entry. It must not block. */
    void onNoOp(Consumer<LogEntry> listener) {
        onNoOp = listener;
    }

    /** Applies no further entry. From any thread. */
    void stop() {
        stopping = true;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Notes the end of the durable log, and returns whether a store may now apply more. By the driver only. */
    boolean persisted(long index) {
        if (!isOnDisk || index == persistedIndex) {
            return false;
        }
        persistedIndex = index;
        return true;
    }

    long applicable(long commitIndex) {
        return isOnDisk ? Math.min(commitIndex, persistedIndex) : commitIndex;
    }

    /** A store that got ahead of the log could not be told from a foreign one after a crash. */
    boolean waitsForLog(LogEntry next) {
        return isOnDisk && next.index() > persistedIndex;
    }

    void endBatch() {
        appliedNanos = clock.nanoTime();
    }

    /** Applies as many of these entries as the log and the snapshots allow, and returns that number. */
    int applySome(List<LogEntry> some) {
        appliedNanos = clock.nanoTime();
        long movedNanos = clock.movedNanos();
        long skipped = hosted == null ? 0 : hosted.skippedEntries();
        Activities.Call call = activities.begin(Part.APPLY, true);
        int count;
        try {
            count = isOnDisk ? applyBatch(some) : applyUntilSnapshot(some);
        } finally {
            call.end();
        }
        int commands = hosted == null ? 0 : count - (int) (hosted.skippedEntries() - skipped);
        if (commands > 0 && clock.movedNanos() == movedNanos) {
            cost.applied(commands, clock.nanoTime() - appliedNanos);
        }
        return count;
    }

    /**
     * Applies those entries that are durable, in one call.
     *
     * @return how many
     */
    private int applyBatch(List<LogEntry> entries) {
        int count = (int) Math.min(entries.size(), persistedIndex - lastApplied);
        if (count <= 0 || stopping) {
            return 0;
        }
        List<LogEntry> batch = entries.subList(0, count);
        Invariant.check(
                batch.get(0).index() == lastApplied + 1,
                "entry %d follows %d",
                batch.get(0).index(),
                lastApplied);
        proposals.committed(lastApplied + count);
        List<byte[]> results = hosted.applyAll(batch);
        publish(lastApplied + count);
        for (int i = 0; i < count; i++) {
            LogEntry entry = batch.get(i);
            proposals.applied(entry.term(), entry.index(), results.get(i) == null ? EMPTY : results.get(i));
            snapshots.applied(entry);
            tellProgress(entry);
        }
        proposals.tell();
        reads.serveReached();
        return count;
    }

    /**
     * Applies entries, until a snapshot is due or its writer must catch up.
     *
     * @return how many
     */
    private int applyUntilSnapshot(List<LogEntry> entries) {
        proposals.committed(entries.get(entries.size() - 1).index());
        try {
            return applyEach(entries);
        } finally {
            proposals.tell();
        }
    }

    private int applyEach(List<LogEntry> entries) {
        int count = 0;
        while (count < entries.size() && !stopping && !snapshots.isDue() && !snapshots.holdsEntries()) {
            LogEntry entry = entries.get(count);
            byte[] result = apply(entry);
            publish(entry.index());
            proposals.applied(entry.term(), entry.index(), result == null ? EMPTY : result);
            reads.answerReplied();
            reads.serveReached();
            snapshots.applied(entry);
            if (hosted != null && hosted.wantsSnapshot()) {
                snapshots.request();
            }
            tellProgress(entry);
            proposals.tellIfMany();
            count++;
        }
        return count;
    }

    private void tellProgress(LogEntry applied) {
        if (applied.type() == EntryType.NO_OP) {
            onNoOp.accept(applied);
        } else if (applied.type() == EntryType.CONFIGURATION) {
            tellMembers();
        }
    }

    private void tellMembers() {
        if (hosted != null) {
            hosted.onMembers(snapshots.configuration());
        }
    }

    /** The state machine asks parked reads again after it was restored. */
    void restore(ReceivedSnapshot snapshot) {
        activities.run(Part.RESTORE, true, () -> snapshot.restore(stateMachine));
        appliedNanos = clock.nanoTime();
        publish(snapshot.metadata().index());
        snapshots.restored(snapshot.metadata());
        proposals.restored(snapshot.metadata());
        tellMembers();
        snapshot.settled();
        reads.answerReplied();
        reads.serveReached();
    }

    /** Publishes the deadline first: a thread that sees the new index must not see the old deadline. */
    private void publish(long appliedIndex) {
        long deadline = stateMachine.nextDeadlineMillis();
        if (deadline != nextDeadlineMillis) {
            NEXT_DEADLINE.lazySet(this, deadline);
        }
        LAST_APPLIED.lazySet(this, appliedIndex);
    }

    private byte[] apply(LogEntry entry) {
        if (entry.index() != lastApplied + 1) {
            throw new IllegalStateException("entry " + entry.index() + " follows " + lastApplied);
        }
        try {
            return stateMachine.apply(entry);
        } catch (CommandFailedException failure) {
            throw failure;
        } catch (RuntimeException failure) {
            throw new IllegalStateException("the state machine failed on entry " + entry + ": " + failure, failure);
        }
    }
}
