package io.balsa.raft;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs functions of this process on the state, at the point where the node answers queries: between two commands, and
 * with the requested consistency.
 *
 * <p>A query with a random content stands for a function. The function is found by the identity of the query's array.
 * All other queries go to the state machine.
 *
 * @param <M> the type of the state
 */
final class FunctionReads<M> implements StateMachine {
    private static final byte[] EMPTY = new byte[0];
    private static final int MARK_BYTES = 16;

    private final Supplier<? extends M> state;
    private final StateMachine machine;
    /**
     * The content of all queries that stand for functions. It is random, so that no application sends the same bytes.
     */
    private final byte[] mark = new byte[MARK_BYTES];

    private final Map<Query, FunctionRead<M, ?>> reads = new ConcurrentHashMap<>();

    /** Null unless the state allows concurrent reads. */
    private volatile ConcurrentReads<M> concurrent;

    /** A key for a query. Two keys are equal if they hold the same array. */
    private static final class Query {
        private final byte[] bytes;

        Query(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Query that && bytes == that.bytes;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(bytes);
        }
    }

    /**
     * @param state returns the present state; called before each function
     * @param machine the replicated state machine
     */
    FunctionReads(Supplier<? extends M> state, StateMachine machine) {
        this.state = state;
        this.machine = machine;
        new SecureRandom().nextBytes(mark);
    }

    /** Runs functions there from now on, once the node has answered their queries. */
    void runOn(ConcurrentReads<M> threads) {
        concurrent = threads;
    }

    /**
     * Runs a function on the state.
     *
     * @param ask sends a query to the node; its future completes when the query was answered
     * @return the function's result; fails with the exception of the function
     */
    <R> CompletableFuture<R> read(
            Function<? super M, ? extends R> function, Function<byte[], CompletableFuture<?>> ask) {
        Query query = new Query(mark.clone());
        FunctionRead<M, R> read = new FunctionRead<>(function);
        ConcurrentReads<M> beside = concurrent;
        if (beside == null) {
            reads.put(query, read);
        }
        CompletableFuture<?> unused = ask.apply(query.bytes).whenComplete((answer, failure) -> {
            reads.remove(query);
            if (beside == null || failure != null) {
                read.complete(failure);
            } else {
                beside.run(read);
            }
        });
        return read.result();
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        if (!Arrays.equals(query, mark)) {
            machine.read(query, reply);
            return;
        }
        FunctionRead<M, ?> read = reads.get(new Query(query));
        // The read may have timed out before the node reached it.
        if (read != null) {
            read.run(state.get());
        }
        reply.complete(EMPTY);
    }

    @Override
    public byte[] apply(LogEntry entry) {
        try {
            return machine.apply(entry);
        } catch (OutOfMemoryError failure) {
            throw failure;
        } catch (RuntimeException | Error failure) {
            throw new CommandFailedException(describe(entry, failure), failure);
        }
    }

    /** Describes the failure. Every member has the same entry, and applies it again after each start. */
    private String describe(LogEntry entry, Throwable failure) {
        String name = state.get().getClass().getSimpleName();
        return entry.type() == EntryType.COMMAND
                ? name + " failed on the command at index " + entry.index() + ", of " + entry.payload().length
                        + " bytes, with " + failure
                        + ". Correct it so that it returns a result for this command, and start all members with it"
                : name + " failed at index " + entry.index() + ", without a command, with " + failure
                        + ". Correct it, and start all members with it";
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
        return machine.cutSnapshot();
    }

    @Override
    public void restore(InputStream input) throws IOException {
        machine.restore(input);
    }
}
