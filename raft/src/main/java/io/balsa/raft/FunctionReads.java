package io.balsa.raft;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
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
final class FunctionReads<M> {
    private static final int MARK_BYTES = 16;

    private final Supplier<? extends M> state;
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

    /** @param state returns the present state; called before each function */
    FunctionReads(Supplier<? extends M> state) {
        this.state = state;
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
            Function<? super M, ? extends R> function, long timeoutNanos, Function<byte[], CompletableFuture<?>> ask) {
        return start(new FunctionRead<>(function, timeoutNanos), ask, ConcurrentReads::run);
    }

    /** Like {@link #read}, for a response to a client. No application code follows, so it does not wait for the application's executor. */
    <R> CompletableFuture<R> readForConnection(
            Function<? super M, ? extends R> function, long timeoutNanos, Function<byte[], CompletableFuture<?>> ask) {
        return start(new FunctionRead<>(function, timeoutNanos), ask, ConcurrentReads::runForConnection);
    }

    private <R> CompletableFuture<R> start(
            FunctionRead<M, R> read,
            Function<byte[], CompletableFuture<?>> ask,
            BiConsumer<ConcurrentReads<M>, FunctionRead<M, R>> runBeside) {
        Query query = new Query(mark.clone());
        ConcurrentReads<M> beside = concurrent;
        if (beside == null) {
            reads.put(query, read);
        }
        CompletableFuture<?> unused = ask.apply(query.bytes).whenComplete((answer, failure) -> {
            reads.remove(query);
            if (beside == null || failure != null) {
                read.complete(failure);
            } else {
                runBeside.accept(beside, read);
            }
        });
        return read.result();
    }

    /** Whether a query stands for a function. */
    boolean isFunction(byte[] query) {
        return Arrays.equals(query, mark);
    }

    /**
     * Runs the function that a query stands for. Called by the node, between two commands.
     *
     * @return the function's result; null if there is none
     */
    Object run(byte[] query) {
        FunctionRead<M, ?> read = reads.get(new Query(query));
        // The read may have timed out before the node reached it.
        if (read == null) {
            return null;
        }
        read.run(state.get());
        return read.value();
    }
}
