package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides after each applied entry whether a snapshot is due, and knows its metadata: the last applied entry and the configuration at that
 * entry. The {@link Applier} cuts the snapshot in its next turn. Cutting a large state takes long, so the turn is announced and may run on
 * another thread. Used by the applier only.
 */
public final class SnapshotTaker {
    private static final long QUICK_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** After this many entries, a state that was quick to cut may take some 50 ms. */
    private static final long MAX_ENTRIES_SINCE_QUICK = 100_000;

    /** How often the log is asked for its size. */
    private static final int ENTRIES_PER_SIZE_CHECK = 1024;

    /** How long entries wait for the writer on a leader before its snapshot is cancelled. Keep-alives are among them. */
    private static final long MAX_LEADER_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The same on a follower, where only reads wait. */
    private static final long MAX_FOLLOWER_HOLD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A follower can't slow down the clients. Under steady overwrites it would cancel every attempt. */
    private static final int MAX_FOLLOWER_CANCELS_IN_A_ROW = 2;

    private final Optional<SnapshotWriter> writer;
    private volatile Configuration configuration;
    private long bytes;
    private long entries;
    /** The last applied entry; null after a snapshot was restored. */
    private LogEntry applied;
    /** The restored snapshot, if there was one. */
    private SnapshotMetadata restored;

    private volatile boolean due;
    /** Whether the last snapshot of this state was quick to cut. */
    private boolean lastWasQuick;

    private volatile boolean mayTakeLong;

    /** Whether entries have waited for the writer since {@link #heldNanos}, and none was applied. */
    private boolean isHolding;

    private long heldNanos;
    /** Whether the last snapshot that was cut has been cancelled for holding entries. */
    private boolean wasCancelled;
    /** Whether its replacement was requested. The writer may not have been ready then. */
    private boolean isOwed;

    private int cancelsInARow;
    private BooleanSupplier isAllowed = () -> true;

    /** See {@link #requestAt}; the largest value once such a snapshot was cut. */
    private long dueIndex = Long.MAX_VALUE;

    /**
     * @param configuration the members at the last applied entry
     * @param restored the snapshot from which the state machine was restored
     * @param writer writes snapshots; without it none are taken
     */
    public SnapshotTaker(
            Configuration configuration, Optional<SnapshotMetadata> restored, Optional<SnapshotWriter> writer) {
        this.configuration = configuration;
        this.restored = restored.orElse(null);
        this.writer = writer;
    }

    /** The members at the last applied entry. */
    public Configuration configuration() {
        return configuration;
    }

    /** Postpones each snapshot until a condition holds. */
    public void onlyIf(BooleanSupplier condition) {
        isAllowed = condition;
    }

    public void forgetInitialMembers() {
        configuration = Configuration.EMPTY;
    }

    /** Notes an applied entry. */
    public void applied(LogEntry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            configuration = Configuration.decode(entry.payload());
        }
        bytes += entry.sizeInBytes();
        entries++;
        isHolding = false;
        // A node that has not joined its group yet has no members to put into a snapshot.
        if (!configuration.isEmpty()) {
            applied = entry;
        }
        if (writer.isPresent()
                && (isOwed
                        || entry.index() >= dueIndex
                        || isNeeded(writer.get().retention(), entry.index())
                        || writer.get().hasFailed()
                        || !writer.get().requests().isEmpty())) {
            becomeDue();
        }
    }

    private boolean isNeeded(LogRetention retention, long index) {
        if (dueIndex != Long.MAX_VALUE) {
            // The writer must be free at that entry, since entries don't wait for it.
            return false;
        }
        return retention.isDue(bytes, entries)
                || retention.isCostly(bytes, entries)
                || (entries % ENTRIES_PER_SIZE_CHECK == 0 && retention.fillsInterval(index - entries + 1, index));
    }

    /** Whether no entry may be applied now, because the snapshot that is being written retains too much of the former state. */
    public boolean holdsEntries() {
        return writer.isPresent() && writer.get().retainsTooMuch();
    }

    /**
     * Notes that entries wait for the writer, and cancels its snapshot if they have waited too long. A leader always does, since sessions would
     * expire. It finishes a later attempt because it rejects commands earlier then, and all of them once its log is full.
     *
     * @param hasProposals whether clients wait for entries on this server
     * @return whether it was cancelled now, so that another must be requested after the entries that wait
     */
    public boolean cancelIfHeldTooLong(long nowNanos, boolean hasProposals) {
        if (!isHolding) {
            isHolding = true;
            heldNanos = nowNanos;
        }
        if (wasCancelled || nowNanos - heldNanos < (hasProposals ? MAX_LEADER_HOLD_NANOS : MAX_FOLLOWER_HOLD_NANOS)) {
            return false;
        }
        heldNanos = nowNanos;
        boolean mayCancel = hasProposals
                || (cancelsInARow < MAX_FOLLOWER_CANCELS_IN_A_ROW
                        && !writer.orElseThrow().retention().isFull());
        wasCancelled = mayCancel && !cancel();
        return wasCancelled;
    }

    /**
     * Cancels the snapshot that is being written, since a newer one replaces the state. Until it is closed, it keeps the former state in
     * memory.
     *
     * @return whether none is open any more
     */
    public boolean cancel() {
        return writer.map(SnapshotWriter::cancel).orElse(true);
    }

    /** Asks for a snapshot that the policy does not demand, because the latest one can't be used. */
    public void request() {
        if (writer.isPresent()) {
            isOwed = wasCancelled;
            becomeDue();
        }
    }

    /** Asks for a snapshot as soon as an entry is applied. */
    public void requestAt(long index) {
        dueIndex = index;
    }

    /** Makes a snapshot due, unless one is being written or the last attempt failed a moment ago. */
    private void becomeDue() {
        mayTakeLong = !lastWasQuick || entries > MAX_ENTRIES_SINCE_QUICK;
        due = (applied != null || restored != null) && writer.orElseThrow().isReady() && isAllowed.getAsBoolean();
    }

    /** Whether a snapshot must be cut before the next entry is applied. From any thread. */
    public boolean isDue() {
        return due;
    }

    /** Whether the snapshot that is due may take long to cut. From any thread. */
    public boolean mayTakeLong() {
        return due && mayTakeLong;
    }

    /** Notes that the state was replaced by another server's snapshot. */
    public void restored(SnapshotMetadata metadata) {
        configuration = metadata.configuration();
        restored = metadata;
        writer.ifPresent(present -> present.retention().snapshotChanged());
        applied = null;
        due = false;
        wasCancelled = false;
        isOwed = false;
        lastWasQuick = false;
        bytes = 0;
        entries = 0;
    }

    /** Cuts the snapshot that is due, and gives it to the writer. */
    public void cut(StateMachine stateMachine, Clock clock, Executor applier) {
        long began = clock.nanoTime();
        SnapshotMetadata metadata = applied == null
                ? restored
                : new SnapshotMetadata(applied.index(), applied.term(), applied.timeMillis(), configuration);
        SnapshotWriter to = writer.orElseThrow();
        SnapshotAttempt attempt = to.newAttempt(metadata, applier);
        StateMachine.Snapshot cut;
        if (stateMachine instanceof HostedMachine hosted) {
            // Never counts as quick: by the next cut, it may have grown enough to wait for the disk.
            cut = attempt.watch(() -> hosted.cutSnapshot(attempt));
        } else {
            cut = attempt.watch(stateMachine::cutSnapshot);
            lastWasQuick = clock.nanoTime() - began < QUICK_NANOS;
        }
        if (cut.index() != metadata.index()) {
            cut.close();
            throw new IllegalStateException(
                    "the state machine cut a snapshot at " + cut.index() + " after applying " + metadata.index());
        }
        to.submit(new SnapshotWriter.Cut(cut, attempt, !to.retention().isDue(bytes, entries), wasCancelled));
        if (metadata.index() >= dueIndex) {
            dueIndex = Long.MAX_VALUE;
        }
        cancelsInARow = wasCancelled ? cancelsInARow + 1 : 0;
        wasCancelled = false;
        isOwed = false;
        due = false;
        bytes = 0;
        entries = 0;
    }
}
