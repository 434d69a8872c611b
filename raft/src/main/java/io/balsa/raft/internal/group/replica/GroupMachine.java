package io.balsa.raft.internal.group.replica;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.group.adapter.LastSnapshot;
import io.balsa.raft.internal.group.adapter.StateAdapter;
import io.balsa.raft.internal.group.adapter.UnreadableStateException;
import io.balsa.raft.internal.group.adapter.WatchedInput;
import io.balsa.raft.internal.group.agreement.Agreement;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.trial.SnapshotTrials;
import io.balsa.raft.internal.group.verify.LocalReplica;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.BatchService;
import io.balsa.raft.internal.state.hosted.CloseBudget;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.state.spill.HeldSnapshot;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The application's state as its node sees it: its sessions, and who is told of its progress and its failures. */
public final class GroupMachine implements HostedMachine, Divergence.Source {
    private final String name;
    private final GroupSettings description;
    private final Replica<?> replica;
    private final StateMachine machine;
    private final GroupSessions sessions;
    private final RunningQueries queries;

    /** Empty for a state in memory. */
    private final Optional<HostedMachine> disk;

    private final Activities activities;
    private final LeaderListeners listeners;
    private final LocalReplica verified;

    /** Present if the replica has a layer, except in a simulation. */
    private final Optional<SnapshotTrials> trials;

    /** Null unless the replica has a layer. */
    private final AtomicState atomic;

    private final LongSupplier nanoTime;

    /** Completes when the application has executed a command of this generation. */
    public final CompletableFuture<Void> served = new CompletableFuture<>();

    /** Whether the state has the next snapshot already; see {@link Replica#isLoaded}. */
    private boolean isLoaded;

    /** Set once the application closes this member. It stays empty for a replica that is moved, replaced or deleted. */
    private volatile Optional<CloseBudget> closeBudget = Optional.empty();

    private volatile boolean cutsLast;

    /** The last entry with a command for the state in memory. Written by the applier. */
    private volatile long commandIndex;

    /** The last entry that was applied to it. Used by the applier. */
    private long appliedIndex;

    /** Set by {@link #open}. */
    private SnapshotStorage storage;

    /** Set when the node is built. */
    private volatile BatchService batches;

    /**
     * Wraps a replica.
     *
     * @param name the member in messages
     * @param agreement present if the replica has a layer
     */
    public GroupMachine(
            String name,
            GroupSettings description,
            Replica<?> replica,
            RunningQueries queries,
            LeaderListeners listeners,
            Activities activities,
            LocalReplica verified,
            Optional<SnapshotTrials> trials,
            Optional<Agreement.Settings> agreement,
            LongSupplier nanoTime) {
        this.name = name;
        this.description = description;
        this.replica = replica;
        this.machine = replica.machine();
        this.sessions = replica.sessions();
        this.queries = queries;
        this.disk = replica.disk();
        this.activities = activities;
        this.listeners = listeners;
        this.verified = verified;
        this.trials = trials;
        this.nanoTime = nanoTime;
        this.atomic = agreement
                .map(settings -> new AtomicState(settings, new Layered(), nanoTime))
                .orElse(null);
        // A restored snapshot may have commands, whose outcomes this member must compare itself.
        this.isLoaded = replica.isLoaded() && atomic == null;
    }

    /** This machine as its {@link AtomicState} rebuilds it. */
    private final class Layered implements AtomicState.Machine {
        private final StateAdapter<?> adapter = (StateAdapter<?>) machine;

        @Override
        public LayeredState state() {
            return replica.layered();
        }

        @Override
        public byte[] apply(LogEntry entry) {
            return applyInMemory(entry);
        }

        @Override
        public void advance(LogEntry entry) {
            adapter.advance(entry);
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            restoreInMemory(snapshot, false);
        }

        @Override
        public void startOver() {
            sessions.clear();
            adapter.startOverLayered();
        }

        @Override
        public void write(OutputStream output) throws IOException {
            output.write(sessions.toBytes());
            adapter.write(adapter.state(), new DataOutputStream(output));
        }
    }

    /** Present if the replica has a layer. */
    public Optional<AtomicState> atomicState() {
        return Optional.ofNullable(atomic);
    }

    @Override
    public Activities activities() {
        return activities;
    }

    @Override
    public boolean isQuick() {
        return description.hasQuickState;
    }

    @Override
    public String wayOut() {
        return description.wayOut();
    }

    @Override
    public boolean isOnDisk() {
        return disk.isPresent();
    }

    @Override
    public SnapshotStorage open(LogStorage log, SnapshotStorage snapshots) {
        storage = snapshots;
        atomicState().ifPresent(state -> state.open(log, snapshots));
        return disk.map(store -> store.open(log, snapshots)).orElse(snapshots);
    }

    @Override
    public void onBatchService(BatchService service) {
        batches = service;
    }

    public BatchService batches() {
        return batches;
    }

    @Override
    public List<byte[]> applyAll(List<LogEntry> entries) {
        List<byte[]> responses = verified.applyAll(entries, disk.orElseThrow()::applyAll);
        for (int i = 0; i < responses.size() && !served.isDone(); i++) {
            noteApplied(entries.get(i), responses.get(i));
        }
        return responses;
    }

    private void noteApplied(LogEntry entry, byte[] response) {
        if (!served.isDone()
                && entry.type() == EntryType.COMMAND
                && SessionCommand.wasExecuted(entry.payload(), response)) {
            served.complete(null);
        }
    }

    @Override
    public Optional<Divergence> divergence() {
        Optional<Divergence> ofVerification = verified.divergence();
        Optional<Divergence> ofMarkers = atomic == null ? Optional.empty() : atomic.divergence();
        return ofMarkers.isPresent() ? ofMarkers : ofVerification;
    }

    @Override
    public Optional<String> digestFailure() {
        return verified.digestFailure();
    }

    @Override
    public boolean isImported() {
        return FormerLog.isImport(storage);
    }

    @Override
    public boolean snapshotsOnClose() {
        return description.node.snapshotsOnClose
                && !isOnDisk()
                && description.node.dataDirectory().isPresent();
    }

    /** Notes that the application closes this member. */
    public void closeWithin(CloseBudget budget) {
        closeBudget = Optional.of(budget);
    }

    /** Empty unless the application closes this member. */
    public Optional<CloseBudget> closeBudget() {
        return closeBudget;
    }

    @Override
    public boolean wantsSnapshot() {
        return atomic != null && atomic.takeWishForSnapshot();
    }

    @Override
    public boolean allowsSnapshot() {
        // A replay repeats a failed trial at its own entry.
        return atomic == null
                || (!atomic.isAhead()
                        && (!atomic.keepsWayBack()
                                || (atomic.divergence().isEmpty()
                                        && snapshotDueIndex().equals(Optional.of(appliedIndex)))));
    }

    @Override
    public Optional<CloseBudget> beginLastSnapshot(long snapshotIndex) {
        // A replay may still correct a state that has diverged.
        Optional<CloseBudget> budget = closeBudget.filter(any -> snapshotsOnClose()
                && commandIndex > snapshotIndex
                && divergence().isEmpty()
                && (atomic == null || !atomic.keepsWayBack()));
        if (budget.isPresent()) {
            cutsLast = true;
        }
        return budget;
    }

    @Override
    public boolean isUnreadable(Throwable failure) {
        if (machine instanceof StateAdapter) {
            return failure instanceof UnreadableStateException;
        }
        return !isOnDisk()
                && !(failure instanceof OutOfMemoryError || failure instanceof CommandFailedException)
                && NewerDataException.in(failure).isEmpty();
    }

    @Override
    public boolean replaysIfUnreadable() {
        return !description.node.snapshotsOnClose;
    }

    @Override
    public boolean startOver() {
        sessions.clear();
        return machine instanceof StateAdapter<?> state && state.startOver();
    }

    @Override
    public void restored(SnapshotMetadata snapshot) {
        appliedIndex = snapshot.index();
        disk.ifPresent(store -> store.restored(snapshot));
    }

    @Override
    public boolean allowsConcurrentReads() {
        return disk.filter(HostedMachine::allowsConcurrentReads).isPresent();
    }

    @Override
    public long skippedEntries() {
        return sessions.skippedEntries();
    }

    @Override
    public long resultBytes() {
        return sessions.resultBytes();
    }

    @Override
    public void dropResults() {
        sessions.dropResults();
    }

    @Override
    public void onMembers(Configuration members) {
        listeners.membersApplied(members);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        // A running node restores only its latest snapshot, and neither writes nor receives another meanwhile.
        restore(input, () -> storage.latest().orElseThrow());
    }

    @Override
    public void restoreAtStart(SnapshotDescription snapshot, InputStream input) throws IOException {
        restore(input, () -> snapshot);
    }

    /** @param source the snapshot of the input, in case it must be read again */
    private void restore(InputStream input, Supplier<SnapshotDescription> source) throws IOException {
        verified.restoring();
        if (isLoaded) {
            isLoaded = false;
            input.transferTo(OutputStream.nullOutputStream());
        } else if (isOnDisk()) {
            restoreState(input, false);
        } else if (atomic != null) {
            atomic.restore(source.get(), input);
        } else {
            try {
                restoreInMemory(input, true);
            } catch (StateAdapter.ChangedByAdvance e) {
                try (InputStream again = storage.read(source.get())) {
                    restoreInMemory(again, false);
                }
            }
        }
    }

    private void restoreInMemory(InputStream input, boolean advances) throws IOException {
        // Clients of a former generation may be ahead of their sessions, and must open new ones.
        FormerLog.restore(input, state -> restoreState(state, advances), this::applyInMemory, sessions::clear);
    }

    /** The node takes an {@link IOException} for a corrupt snapshot. One of the application must not look like that. */
    private void restoreState(InputStream input, boolean advances) throws IOException {
        WatchedInput watched = new WatchedInput(disk.isPresent() ? input : sessions.restore(input));
        try {
            if (machine instanceof StateAdapter<?> state) {
                state.restore(watched, advances);
                trials.ifPresent(present -> present.restored(watched.bytesRead()));
            } else {
                machine.restore(watched);
            }
        } catch (IOException failure) {
            if (watched.hasFailed()) {
                throw failure;
            }
            throw new StorageException(
                    name + ": the application's state failed to restore a snapshot: " + failure
                            + ". Balsa's data is unchanged; remove that cause, and start this member again",
                    failure);
        }
    }

    @Override
    public byte[] apply(LogEntry entry) {
        byte[] response;
        if (disk.isPresent()) {
            response = machine.apply(entry);
        } else {
            response = atomic == null ? applyInMemory(entry) : atomic.apply(entry);
            if (atomic == null || !atomic.isAhead()) {
                verified.applied(entry);
            }
        }
        noteApplied(entry, response);
        return response;
    }

    private byte[] applyInMemory(LogEntry entry) {
        GroupSessions.Step step = sessions.take(entry);
        byte[] response = sessions.respond(step, execute(entry, step.entry()));
        appliedIndex = entry.index();
        if (step.entry().type() == EntryType.COMMAND) {
            commandIndex = appliedIndex;
        }
        return response;
    }

    /** Gives the state an entry, which has a copy of its command if the logged one has a session's envelope. */
    private byte[] execute(LogEntry logged, LogEntry entry) {
        try {
            if (atomic != null) {
                return atomic.execute(logged, entry);
            }
            return SessionCommand.isIn(logged.payload()) && machine instanceof StateAdapter<?> state
                    ? state.apply(entry, entry.payload())
                    : machine.apply(entry);
        } catch (OutOfMemoryError | CommandThrewException failure) {
            throw failure;
        } catch (RuntimeException | Error failure) {
            throw new CommandFailedException(describe(entry, failure), failure);
        }
    }

    /** Describes the failure. Every member has the same entry, and applies it again after each start. */
    private String describe(LogEntry entry, Throwable failure) {
        String state = replica.stateType().getSimpleName();
        if (failure instanceof StateLayerException) {
            return state + " failed at index " + entry.index() + ": " + failure.getMessage();
        }
        // A layer undoes or explains what its commands throw, which leaves the time.
        return entry.type() == EntryType.COMMAND && atomic == null
                ? state + " failed on the command at index " + entry.index() + ", of " + entry.payload().length
                        + " bytes, with " + failure
                        + ". Correct it so that it returns a result for this command, and start all members with it"
                : state + " failed at index " + entry.index()
                        + (atomic == null ? ", without a command, with " : ", in advance, with ") + failure
                        + ". Correct it, and start all members with it";
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        runQuery(() -> queries.runReporting(query, () -> machine.read(query, reply)));
    }

    @Override
    public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        runQuery(() -> machine.watch(query, answers, reply));
    }

    private static void runQuery(Runnable query) {
        try {
            query.run();
        } catch (OutOfMemoryError | StackOverflowError failure) {
            // A client's bytes can cause these, and a read has changed nothing.
            throw new IllegalArgumentException("the state failed on the query with " + failure, failure);
        }
    }

    @Override
    public long nextDeadlineMillis() {
        return machine.nextDeadlineMillis();
    }

    @Override
    public void measureIdle(LongSupplier idleMillis) {
        machine.measureIdle(idleMillis);
    }

    @Override
    public Snapshot cutSnapshot() {
        return disk.isPresent()
                ? machine.cutSnapshot()
                : new WithSessions(new ByteArrayInputStream(sessions.toBytes()), cut(machine::cutSnapshot));
    }

    @Override
    public Snapshot cutSnapshot(SnapshotTarget target) {
        if (!(machine instanceof StateAdapter<?> state)) {
            return cutSnapshot();
        }
        byte[] ofSessions = sessions.toBytes();
        InputStream unwritten = new ByteArrayInputStream(ofSessions);
        SpillingOutput.Disk afterSessions = () -> {
            unwritten.transferTo(target.output());
            return target.output();
        };
        Supplier<Snapshot> cut = atomic != null
                ? () -> cutLayered(state, afterSessions, target, ofSessions.length + StateAdapter.HEADER_BYTES)
                : () -> state.cutSnapshot(afterSessions, target, cutsLast);
        return new WithSessions(unwritten, cut(cut));
    }

    /** @param offset where the layer's bytes begin in the snapshot */
    private Snapshot cutLayered(StateAdapter<?> state, SpillingOutput.Disk disk, SnapshotTarget target, long offset) {
        Optional<IOException> rejection = trials.flatMap(SnapshotTrials::backoff);
        if (rejection.isPresent()) {
            return HeldSnapshot.failed(appliedIndex, SpillingOutput.onlySmall(), rejection.get());
        }
        long beganNanos = nanoTime.getAsLong();
        return state.cutLayered(disk, target, written -> {
            long nanos = nanoTime.getAsLong() - beganNanos;
            atomic.cut(written, nanos);
            var cut = new SnapshotTrials.Cut(written, appliedIndex, offset, nanos, this::closeNanos);
            trials.ifPresent(checks -> target.checkBeforePublishing(() -> checks.check(cut, target)));
        });
    }

    private long closeNanos() {
        return closeBudget.map(CloseBudget::remainingNanos).orElse(Long.MAX_VALUE);
    }

    @Override
    public Optional<Long> snapshotDueIndex() {
        return trials.flatMap(SnapshotTrials::failedIndex);
    }

    @Override
    public Optional<String> snapshotWarning() {
        return trials.flatMap(SnapshotTrials::warning);
    }

    private Snapshot cut(Supplier<Snapshot> cut) {
        return cutsLast ? LastSnapshot.cut(appliedIndex, cut) : cut.get();
    }

    /** @param sessions exhausted if the cut has written them */
    private record WithSessions(InputStream sessions, Snapshot state) implements Snapshot {
        @Override
        public long index() {
            return state.index();
        }

        @Override
        public void writeTo(OutputStream output) throws IOException {
            sessions.transferTo(output);
            state.writeTo(output);
        }

        @Override
        public long retainedBytes() {
            return state.retainedBytes();
        }

        @Override
        public void close() {
            state.close();
        }
    }
}
