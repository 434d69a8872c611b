package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Applies the entries of a layered state so that each command takes effect entirely or not at all, and tells the
 * {@link Ledger} of each outcome. To undo a command, it restores the latest snapshot, and replays the log without that
 * command. Used by the applier, unless a method says otherwise.
 */
public final class AtomicState {
    private static final byte[] EMPTY = new byte[0];

    /** Replays that have read less than this are not worth a snapshot. */
    private static final long MIN_REPLAYED_BYTES = 256 << 10;

    /** The layered state with its sessions. */
    public interface Machine {
        LayeredState state();

        /** Opens an entry's envelope, calls {@link #execute}, and returns the response. */
        byte[] apply(LogEntry entry);

        /** Gives the state the index and time of an entry. */
        void advance(LogEntry entry);

        /** Reads a snapshot into a new object. That of a restored group has entries, which it applies. */
        void restore(InputStream snapshot) throws IOException;

        /** Returns to the state before the first entry. */
        void startOver();

        /** Writes a snapshot. */
        void write(OutputStream output) throws IOException;
    }

    /** What the leader's tasks need to know. Called by the applier, so its methods must not block. */
    interface Listener {
        default void sealed() {}

        /** A command was undone. Its session is 0 if it has none. */
        default void undone(long session, String command, long restoreNanos) {}
    }

    final Agreement.Settings settings;
    final Ledger ledger;

    private final Log logger = Log.ofReplica(AtomicState.class);
    private final Machine machine;
    private final LongSupplier nanoTime;

    /** The commands after the base snapshot that have thrown. */
    private final NavigableMap<Long, Execution> failed = new TreeMap<>();

    private volatile Listener listener = new Listener() {};
    private final AtomicLong undoneCommands = new AtomicLong();
    private volatile long pauseNanos;
    private long lastPauseNanos;

    // Set by open.
    private SnapshotStorage snapshots;
    private AppliedLog applied;

    /** The snapshot that was restored last; 0 for none. */
    private long baseIndex;

    /** The last entry in the state. A rebuild may have found a received snapshot that is ahead of the node. */
    private long stateIndex;

    /** The last entry that the node has given; null after a restore. */
    private LogEntry given;

    private long givenIndex;

    // The end of the log at the start, until it is applied or replaced.
    private long startIndex;
    private long startTerm;
    private volatile boolean isReplaying;

    /** Takes the place of the ledger while an undo runs commands again; otherwise null. */
    private Ledger replay;

    private boolean hasRestored;
    private boolean wantsSnapshot;
    private long replayedBytes;

    public AtomicState(Agreement.Settings settings, Machine machine, LongSupplier nanoTime) {
        this.settings = settings;
        this.ledger = new Ledger(settings);
        this.machine = machine;
        this.nanoTime = nanoTime;
    }

    /** Called once, before everything else. */
    public void open(LogStorage log, SnapshotStorage storage) {
        snapshots = storage;
        applied = new AppliedLog(log);
        if (log.lastIndex() >= log.firstIndex()) {
            startIndex = log.lastIndex();
            startTerm = log.termAt(startIndex);
            isReplaying = true;
            ledger.started(startIndex);
        }
    }

    void listen(Listener value) {
        listener = value;
    }

    SnapshotStorage snapshots() {
        return snapshots;
    }

    /** From any thread. */
    public Optional<Divergence> divergence() {
        return ledger.divergence();
    }

    /** From any thread. */
    public long undoneCommands() {
        return undoneCommands.get();
    }

    /** Whether the leader's checksums of all changes so far are in the log. From any thread. */
    public boolean isSealed() {
        return !ledger.isUnsealed();
    }

    /** How long commands wait for a snapshot. One that was slow may have met a cold JVM, so it takes two. */
    long pauseNanos() {
        return pauseNanos;
    }

    /**
     * Whether this member may still turn out to differ, or does. Its latest snapshot and its log are then the way back
     * for the former build, so no snapshot may replace them. From any thread.
     */
    public boolean keepsWayBack() {
        long sealIndex = ledger.awaitedSealIndex();
        return isReplaying
                || ledger.contradictedIndex() != 0
                || ledger.hasUnreadable()
                || (sealIndex != 0 && stateIndex > sealIndex);
    }

    /** Whether the state has entries that the node has not given yet. */
    public boolean isAhead() {
        return stateIndex > givenIndex;
    }

    /** Whether the last entry asks for a snapshot. Only the first call says so. */
    public boolean takeWishForSnapshot() {
        boolean wants = wantsSnapshot;
        wantsSnapshot = false;
        return wants;
    }

    /** Notes a snapshot of the current state, and how long commands have waited for it. */
    public void cut(WrittenSnapshot written, long nanos) {
        ledger.noteChecksums(stateIndex, written.checksums());
        notePause(nanos);
        replayedBytes = 0;
    }

    private void notePause(long nanos) {
        pauseNanos = Math.min(nanos, lastPauseNanos);
        lastPauseNanos = nanos;
    }

    /** Replaces the state by a snapshot that the node has chosen. */
    public void restore(SnapshotDescription snapshot, InputStream input) throws IOException {
        long index = snapshot.metadata().index();
        boolean isAtStart = !hasRestored && givenIndex == 0;
        hasRestored = true;
        failed.clear();
        applied.clear();
        baseIndex = index;
        try {
            ledger.restoring(index);
            machine.restore(input);
        } catch (CommandThrewException _) {
            restoreAgain(snapshot);
        }
        // A new leader may send its snapshot of a seal before it has found that it differs there.
        ledger.restored(index, !isAtStart || applied.mayBeLastSeal(index));
        ledger.rebuilt();
        stateIndex = index;
        givenIndex = index;
        given = null;
        isReplaying = isReplaying && index < startIndex;
        wantsSnapshot = false;
    }

    /** The snapshot of a restored group has commands, and each that throws restarts its restore. */
    private void restoreAgain(SnapshotDescription snapshot) throws IOException {
        while (true) {
            if (replay == null) {
                ledger.restoring(snapshot.metadata().index());
            } else {
                replay = ledger.forReplay();
            }
            try (InputStream input = snapshots.read(snapshot)) {
                machine.restore(input);
                return;
            } catch (CommandThrewException _) {
                // The next attempt skips it.
            }
        }
    }

    /** Applies the node's next entry, and returns the response. */
    public byte[] apply(LogEntry entry) {
        given = entry;
        givenIndex = entry.index();
        if (isReplaying && (givenIndex >= startIndex || entry.term() > startTerm)) {
            isReplaying = false;
        }
        byte[] response = EMPTY;
        while (stateIndex < givenIndex) {
            try {
                response = machine.apply(entry);
            } catch (CommandThrewException thrown) {
                undo(entry, thrown.execution().command());
            }
        }
        applied.add(entry);
        // A member that differs tells no caller its result.
        return ledger.divergence().isPresent() && SessionCommand.wasExecuted(entry.payload(), response)
                ? EMPTY
                : response;
    }

    private void undo(LogEntry entry, String command) {
        long beganNanos = nanoTime.getAsLong();
        replay = ledger.forReplay();
        long bytes = rebuild(entry.index() - 1);
        replay.endReplay(entry.index());
        replay = null;
        if (isAhead()) {
            ledger.restoring(stateIndex);
            ledger.restored(stateIndex, false);
            ledger.rebuilt();
        }
        replayedBytes += bytes;
        long snapshotBytes =
                snapshots.latest().map(SnapshotDescription::sizeBytes).orElse(0L);
        wantsSnapshot = replayedBytes > Math.max(MIN_REPLAYED_BYTES, snapshotBytes);
        byte[] payload = entry.payload();
        long session = SessionCommand.isIn(payload) ? SessionCommand.of(payload).session() : 0;
        listener.undone(session, command, nanoTime.getAsLong() - beganNanos);
    }

    /**
     * Gives the state an entry.
     *
     * @param inner the same without its envelope
     * @return the result of its command
     */
    public byte[] execute(LogEntry logged, LogEntry inner) {
        long index = logged.index();
        boolean isCommand = inner.type() == EntryType.COMMAND;
        if (replay == null) {
            if (ledger.lacksChecksumsAt(stateIndex)) {
                ledger.noteChecksums(stateIndex, checksums());
            }
            if (!isCommand && machine.state().nextDeadlineMillis() <= logged.timeMillis()) {
                ledger.deadlinePassed(index);
            }
        }
        machine.advance(inner);
        byte[] result = EMPTY;
        if (isCommand) {
            Execution execution = run(index, inner.payload());
            (replay == null ? ledger : replay).ran(index, execution);
            result = execution.response();
        } else if (replay != null) {
            if (Marker.in(logged).orElse(null) instanceof Marker.Receipt receipt) {
                replay.compare(receipt, index);
            }
        } else if (logged.type() == EntryType.NO_OP) {
            ledger.leaderChanged();
        } else {
            Marker.in(logged).ifPresent(marker -> take(marker, index));
        }
        stateIndex = index;
        return result;
    }

    /** For a seal at which no snapshot was cut. */
    private Map<String, Long> checksums() {
        long beganNanos = nanoTime.getAsLong();
        try {
            return machine.state().checksums();
        } catch (RuntimeException | StackOverflowError _) {
            // Its snapshots fail too, and report that.
            return Map.of();
        } finally {
            // A snapshot takes longer, so this only shows a state that has grown.
            long nanos = nanoTime.getAsLong() - beganNanos;
            if (nanos > pauseNanos) {
                notePause(nanos);
            }
        }
    }

    private Execution run(long index, byte[] command) {
        Execution undone = failed.isEmpty() ? null : failed.get(index);
        if (undone != null) {
            machine.state().skip(command);
            return undone;
        }
        try {
            return machine.state().execute(command);
        } catch (CommandThrewException thrown) {
            Execution execution = thrown.execution();
            failed.put(index, execution);
            undoneCommands.incrementAndGet();
            logger.warn(
                    "{} undoes {} at index {}, which has thrown an exception",
                    settings.name(),
                    execution.command(),
                    index,
                    thrown.getCause());
            throw thrown;
        }
    }

    private void take(Marker marker, long index) {
        switch (marker) {
            case Marker.Receipt receipt -> ledger.compare(receipt, index);
            case Marker.Checksums checksums -> ledger.compare(checksums, index);
            case Marker.Seal _ -> {
                if (!applied.isSuperseded(index)) {
                    ledger.sealed(index);
                    wantsSnapshot = !keepsWayBack();
                    if (wantsSnapshot) {
                        listener.sealed();
                    }
                }
            }
        }
    }

    /** Rebuilds the state from the latest snapshot and the log up to an index. Returns the size of that log. */
    private long rebuild(long lastIndex) {
        while (true) {
            Optional<SnapshotDescription> base = snapshots.latest();
            try {
                restoreBase(base);
                return applied.replay(baseIndex, lastIndex, machine::apply);
            } catch (CommandThrewException _) {
                // The next attempt skips it.
            } catch (IOException | RuntimeException failure) {
                // A newer snapshot deletes the older one and its log.
                if (snapshots.latest().equals(base)) {
                    throw new CommandFailedException(
                            settings.name() + " can't rebuild its state from its snapshot and its log: "
                                    + StateLayerException.describe(failure),
                            failure);
                }
            }
        }
    }

    private void restoreBase(Optional<SnapshotDescription> base) throws IOException {
        long index = base.map(snapshot -> snapshot.metadata().index()).orElse(0L);
        if (index != baseIndex) {
            failed.headMap(index, true).clear();
            baseIndex = index;
        }
        if (base.isPresent()) {
            restoreAgain(base.get());
        } else {
            replay = replay == null ? null : ledger.forReplay();
            machine.startOver();
        }
        stateIndex = index;
        if (replay == null) {
            ledger.restored(index, false);
        }
    }

    /** Saves the state that a repair is about to replace, unless no snapshot can hold it. */
    void saveBeforeRepair(Configuration members) throws IOException {
        if (given == null || isAhead()) {
            return;
        }
        var metadata = new SnapshotMetadata(givenIndex, given.term(), given.timeMillis(), members);
        Optional<SnapshotStorage.Writing> file = snapshots.writeBeforeRepair(metadata);
        if (file.isEmpty()) {
            return;
        }
        try (SnapshotStorage.Writing writing = file.get()) {
            machine.write(writing.output());
            writing.publish();
        } catch (IOException failure) {
            if (!(failure.getCause() instanceof StateLayerException unfit)) {
                throw failure;
            }
            logger.warn("{} can't save its state before a repair: {}", settings.name(), unfit.getMessage());
        }
    }

    /** Replaces the state by the leader's, whose snapshot is the latest one here. */
    void repair() {
        failed.clear();
        rebuild(givenIndex);
        ledger.rebuilt();
        wantsSnapshot = false;
    }
}
