package io.balsa.statemachine;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.CoordinationMachineAccess;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The state machine of Balsa: clock, sessions, locks, services, key-values, counters and barriers. The commands and
 * queries are described in {@code balsa/state.proto}.
 */
public final class CoordinationStateMachine implements StateMachine, Verifiable {
    static {
        CoordinationMachineAccess.install(front -> front.engine);
    }

    private final CoordinationMachine engine;

    public CoordinationStateMachine() {
        this(new CoordinationMachine());
    }

    /** For tests and benchmarks: the servers of a cluster must have the same limits. */
    CoordinationStateMachine(StateMachineLimits limits) {
        this(new CoordinationMachine(limits));
    }

    private CoordinationStateMachine(CoordinationMachine engine) {
        this.engine = engine;
    }

    /**
     * Makes an empty state machine whose history of keys fits into the heap too.
     *
     * @param maxStateBytes the heap that the state may take on this server
     */
    public static CoordinationStateMachine withinHeap(long maxStateBytes) {
        return new CoordinationStateMachine(CoordinationMachine.withinHeap(maxStateBytes));
    }

    /** {@inheritDoc} The result of a command is a {@code Result}; other entries have none. */
    @Override
    public byte[] apply(LogEntry entry) {
        return engine.apply(entry);
    }

    /** {@inheritDoc} Takes a {@code Query}, answers with an {@code Answer}. */
    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        engine.read(query, reply);
    }

    /** {@inheritDoc} Keeps the queries whose names begin with {@code Watch}. */
    @Override
    public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        engine.watch(query, answers, reply);
    }

    @Override
    public long nextDeadlineMillis() {
        return engine.nextDeadlineMillis();
    }

    /**
     * {@inheritDoc} The cut copies nothing. Until the snapshot is written or closed, it retains what later entries change ahead of its
     * writer, and the whole state if {@link #restore} replaces it.
     */
    @Override
    public Snapshot cutSnapshot() {
        return engine.cutSnapshot();
    }

    @Override
    public void digest(Digest digest) throws IOException {
        engine.digest(digest);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        engine.restore(input);
    }

    @Override
    public void measureIdle(LongSupplier idleMillis) {
        engine.measureIdle(idleMillis);
    }

    /**
     * Estimates the heap that the state takes with its history, in bytes. Callable from any thread.
     */
    public long heapBytes() {
        return engine.heapBytes();
    }

    /** Whether any request waits for a lock. Callable from any thread. */
    public boolean hasLockWaiters() {
        return engine.hasLockWaiters();
    }

    /** The heap that the keys of partition groups take, in bytes. Callable from any thread. */
    public long partitionBytes() {
        return engine.partitionBytes();
    }

    /** An upper bound of the bytes of a key's value, also after prepared transactions commit. Callable from any thread. */
    public int maxValueBytesOf(String key) {
        return engine.maxValueBytesOf(key);
    }

    /** The term of the last entry that was applied; 0 before the first one. Callable from any thread. */
    public long appliedTerm() {
        return engine.appliedTerm();
    }

    /**
     * Whether all members knew the format of transactions when the last entry was applied, so that the state has what it adds. Callable from any
     * thread.
     */
    public boolean usesTransactionFormat() {
        return engine.usesTransactionFormat();
    }

    /** The newest command format that the applied entries have used; 0 while every released version knows them all. Callable from any thread. */
    public int usedFormat() {
        return engine.usedFormat();
    }

    /** The ID of the cluster's generation; 0 until an applied entry or snapshot has one. Called on any thread. */
    public long generation() {
        return engine.generation();
    }

    /**
     * Tells in words what happens to sessions, locks and services. Only for the clusters of tests, since it looks at all of them after each
     * entry. Call this before the first entry is applied.
     *
     * @param listener gets the index of an entry and its events, on the thread of the state machine, so it must not take long
     */
    public void tell(BiConsumer<Long, List<String>> listener) {
        engine.tell(listener);
    }

    /** A digest of a snapshot of the state: equal on all servers that applied the same entries. For tests. */
    public long stateHash() {
        return engine.stateHash();
    }
}
