package io.balsa.statemachine.internal.machine;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.snapshot.SnapshotCodec;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.HeapUse;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.keys.LargeValues;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The engine of {@code CoordinationStateMachine}, which a node runs directly. The commands and queries are described in
 * {@code balsa/state.proto}.
 *
 * <p>Each log entry takes the same steps. The clock advances to the time of the entry. What has an earlier deadline
 * ends ({@link Expiry}). The command is executed, unless it was executed before. Free locks are granted to waiters. Parked reads that now
 * have an answer get it.
 */
public final class CoordinationMachine implements StateMachine, Verifiable {
    private static final byte[] NO_RESULT = {};

    /** The earlier values of keys take up to 1/16 of the room for the state, beside it. */
    private static final int SHARE_OF_HISTORY = 16;

    /** A digest retains overwritten values up to 1/16 of the limit of the state. */
    private static final int SHARE_OF_DIGEST = 16;

    private final StateMachineLimits limits;
    private final ParkedReads parkedReads;
    private final WatchProgress progress;
    private final long maxStateBytes;
    private CoordinationState state;
    private CommandExecutor commands;
    private QueryExecutor queries;
    private volatile HeapUse heapUse;
    private volatile LargeValues largeValues;
    private volatile LongSupplier partitionBytes;
    private volatile long appliedTerm;
    private volatile int usedFormat;
    private volatile long generation;
    private volatile boolean hasLockWaiters;
    private volatile AccessRules accessRules = AccessRules.OPEN;
    private volatile Consumer<AccessRules> accessListener = rules -> {};
    private volatile LongSupplier idleMillis = () -> 0;
    private Optional<StateStory> story = Optional.empty();

    public CoordinationMachine() {
        this(StateMachineLimits.DEFAULT);
    }

    /**
     * Makes an empty state machine whose history of keys fits into the heap too.
     *
     * @param maxStateBytes the heap that the state may take on this server
     */
    public static CoordinationMachine withinHeap(long maxStateBytes) {
        return new CoordinationMachine(withHistory(maxStateBytes / SHARE_OF_HISTORY), new ParkedReads(), maxStateBytes);
    }

    /** Makes an empty state machine that keeps its history and its parked reads within a budget, and shows its size there. */
    public static CoordinationMachine within(MemoryBudget memory) {
        MemoryShare state = memory.share(MemoryBudget.Use.STATE);
        MemoryShare history = memory.share(MemoryBudget.Use.HISTORY);
        CoordinationMachine machine = new CoordinationMachine(
                withHistory(history.limitBytes()),
                new ParkedReads(memory.share(MemoryBudget.Use.WATCHES)),
                state.limitBytes());
        state.measure(() -> Math.min(machine.heapUse.all(), state.limitBytes()));
        memory.share(MemoryBudget.Use.RESERVE).measure(() -> Math.max(0, machine.heapUse.all() - state.limitBytes()));
        history.measure(() -> machine.heapUse.history());
        return machine;
    }

    private static StateMachineLimits withHistory(long maxBytes) {
        return StateMachineLimits.DEFAULT.with(
                StateLimit.KEY_CHANGE_BYTES, Math.min(StateLimit.KEY_CHANGE_BYTES.value(), maxBytes));
    }

    /** For tests and benchmarks: the servers of a cluster must have the same limits. */
    public CoordinationMachine(StateMachineLimits limits) {
        this(limits, new ParkedReads(), Long.MAX_VALUE / 2);
    }

    private CoordinationMachine(StateMachineLimits limits, ParkedReads parkedReads, long maxStateBytes) {
        this.parkedReads = parkedReads;
        this.progress = new WatchProgress(parkedReads);
        this.maxStateBytes = maxStateBytes;
        this.limits = Objects.requireNonNull(limits, "limits");
        use(CoordinationState.empty(limits, parkedReads));
    }

    private void use(CoordinationState newState) {
        state = newState;
        newState.clock().measureIdle(() -> idleMillis.getAsLong());
        commands = new CommandExecutor(limits, newState);
        queries = new QueryExecutor(limits, newState);
        heapUse = newState.heapUse();
        hasLockWaiters = newState.locks().hasWaiters();
        largeValues = newState.keyValues().table().largeValues();
        partitionBytes = newState.keyValues().table().partitionBytes();
        usedFormat = newState.usedFormat();
        generation = newState.generation();
        story.ifPresent(listener -> listener.begin(newState));
    }

    /** {@inheritDoc} The result of a command is a {@code Result}; other entries have none. */
    @Override
    public byte[] apply(LogEntry entry) {
        state.clock().advanceTo(entry);
        queries.limitHistories(maxStateBytes - heapUse.all());
        state.expiry().expireDue();
        byte[] result = entry.type() == EntryType.COMMAND ? commands.execute(entry.payload()) : NO_RESULT;
        state.locks().grantFreed();
        // Before any client has an answer of this entry.
        if (story.isPresent()) {
            story.get().applied(state);
        }
        progress.applied(state, state.access().rules() != accessRules);
        if (parkedReads.hasWoken()) {
            parkedReads.answerWoken(query -> queries.answer(queries.whenWoken(query)), queries::further);
        }
        heapUse = state.heapUse();
        if (hasLockWaiters != state.locks().hasWaiters()) {
            hasLockWaiters = state.locks().hasWaiters();
        }
        if (appliedTerm != entry.term()) {
            appliedTerm = entry.term();
        }
        if (usedFormat != state.usedFormat()) {
            usedFormat = state.usedFormat();
        }
        if (generation != state.generation()) {
            generation = state.generation();
        }
        publishAccess();
        return result;
    }

    /** Comes before the result of the entry, so that a change of rights counts when its client knows that it was made. */
    private void publishAccess() {
        AccessRules present = state.access().rules();
        if (present != accessRules) {
            accessRules = present;
            accessListener.accept(present);
        }
    }

    /** {@inheritDoc} Takes a {@code Query}, answers with an {@code Answer}. */
    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        serve(query, Optional.empty(), reply);
    }

    /** {@inheritDoc} Keeps the queries whose names begin with {@code Watch}. */
    @Override
    public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        serve(query, Optional.of(answers), reply);
    }

    private void serve(byte[] query, Optional<Consumer<byte[]>> answers, CompletableFuture<byte[]> reply) {
        try {
            Query parsed = QueryExecutor.parse(query);
            Optional<Answer> answer = queries.answer(parsed);
            if (answer.isEmpty()) {
                Optional<String> rejection = rejectionOf(parsed);
                if (rejection.isPresent()) {
                    throw Refused.limit(rejection.get());
                }
                park(parsed, answers, reply);
                if (parsed.getWithProgress()) {
                    answers.ifPresent(watch ->
                            watch.accept(WatchProgress.through(state.clock().index())));
                }
                return;
            }
            byte[] bytes = answer.get().toByteArray();
            Optional<Query> further = answers.isPresent() && rejectionOf(parsed).isEmpty()
                    ? queries.further(parsed, answer.get())
                    : Optional.empty();
            if (further.isPresent()) {
                park(further.get(), answers, reply);
                answers.get().accept(bytes);
            } else {
                reply.complete(bytes);
            }
        } catch (Refused refused) {
            reply.complete(QueryExecutor.refused(refused).toByteArray());
        }
    }

    /** Why a query can't be parked; empty if it can. */
    private Optional<String> rejectionOf(Query query) {
        return parkedReads.size() < limits.of(StateLimit.PARKED_READS)
                ? parkedReads.rejectionOf(query)
                : Optional.of("there are " + limits.of(StateLimit.PARKED_READS) + " reads waiting on this server");
    }

    private void park(Query query, Optional<Consumer<byte[]>> answers, CompletableFuture<byte[]> reply) {
        if (!reply.isDone()) {
            parkedReads.park(queries.topicOf(query), queries.whileParked(query), answers, reply);
        }
    }

    @Override
    public long nextDeadlineMillis() {
        return state.expiry().nextDeadlineMillis();
    }

    /**
     * {@inheritDoc} The cut copies nothing. Until the snapshot is written or closed, it retains what later entries
     * change ahead of its writer, and the whole state if {@link #restore} replaces it.
     */
    @Override
    public Snapshot cutSnapshot() {
        progress.snapshotTaken();
        return StateSnapshot.of(state);
    }

    @Override
    public void digest(Digest digest) throws IOException {
        try (StateSnapshot view = StateSnapshot.of(state)) {
            digest.resumeCommands();
            view.addTo(digest, maxStateBytes / SHARE_OF_DIGEST);
        }
    }

    @Override
    public void restore(InputStream input) throws IOException {
        // Drops the old state first, so that the heap never holds both.
        use(CoordinationState.empty(limits, parkedReads));
        StateRestorer restorer = new StateRestorer(limits, parkedReads);
        SnapshotCodec.read(input, restorer::add);
        use(restorer.finished());
        publishAccess();
        parkedReads.wakeAll();
        parkedReads.answerWoken(queries::answer, queries::further);
    }

    /**
     * Estimates the heap that the state takes with its history, in bytes. Callable from any thread.
     */
    public long heapBytes() {
        HeapUse present = heapUse;
        return present.all() + present.history();
    }

    /** The same, and what some of its parts take. Callable from any thread. */
    public HeapUse heapUse() {
        return heapUse;
    }

    /** Whether any request waits for a lock. Callable from any thread. */
    public boolean hasLockWaiters() {
        return hasLockWaiters;
    }

    /** The part of {@link HeapUse#keys} that partition groups take, in bytes. Callable from any thread. */
    public long partitionBytes() {
        return partitionBytes.getAsLong();
    }

    /**
     * An upper bound of the bytes of a key's value, also after prepared transactions commit. Callable from any thread.
     */
    public int maxValueBytesOf(String key) {
        return largeValues.maxBytesOf(key);
    }

    /** An upper bound of the bytes of each key in the state and its history. Callable from any thread. */
    public int maxKeyBytes() {
        return largeValues.maxKeyBytes();
    }

    /** The term of the last entry that was applied; 0 before the first one. Callable from any thread. */
    public long appliedTerm() {
        return appliedTerm;
    }

    /**
     * Whether all members knew the format of transactions when the last entry was applied, so that the state has what
     * it adds. Callable from any thread.
     */
    public boolean usesTransactionFormat() {
        return usedFormat >= FormatVersions.WITH_TRANSACTIONS;
    }

    /**
     * The newest command format that the applied entries have used; 0 while every released version knows them all.
     * Callable from any thread.
     */
    public int usedFormat() {
        return usedFormat;
    }

    /** The ID of the cluster's generation; 0 until an applied entry or snapshot has one. Called on any thread. */
    public long generation() {
        return generation;
    }

    /** The rights of the users after the last entry that was applied. Callable from any thread. */
    public AccessRules accessRules() {
        return accessRules;
    }

    /**
     * Sets the listener of {@link #accessRules}. Call this before the first entry is applied.
     *
     * @param listener called after each change on the thread of the state machine, so it must not take long
     */
    public void onAccessChange(Consumer<AccessRules> listener) {
        accessListener = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Tells in words what happens to sessions, locks and services. Only for the clusters of tests, since it looks at
     * all of them after each entry. Call this before the first entry is applied.
     *
     * @param listener gets the index of an entry and its events, on the thread of the state machine, so it must not
     * take long
     */
    public void tell(BiConsumer<Long, List<String>> listener) {
        story = Optional.of(new StateStory(listener));
    }

    @Override
    public void measureIdle(LongSupplier newIdleMillis) {
        idleMillis = Objects.requireNonNull(newIdleMillis, "newIdleMillis");
    }

    /** A digest of a snapshot of the state: equal on all servers that applied the same entries. For tests. */
    public long stateHash() {
        try (Snapshot snapshot = cutSnapshot();
                DigestOutputStream output =
                        new DigestOutputStream(OutputStream.nullOutputStream(), MessageDigest.getInstance("SHA-256"))) {
            snapshot.writeTo(output);
            return ByteBuffer.wrap(output.getMessageDigest().digest()).getLong();
        } catch (IOException e) {
            throw new UncheckedIOException("a digest takes all bytes", e);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** For tests of the parts' invariants. */
    CoordinationState state() {
        return state;
    }

    /** For tests: the number of parked reads. */
    int parkedReadCount() {
        return parkedReads.size();
    }
}
