package io.balsa.raft;

import io.balsa.raft.client.Timer;
import io.balsa.raft.client.engine.RunningQuery;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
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

    /** Starts the progress reports of each query that is on its way to the state machine. */
    private final Map<Query, Supplier<RunningQuery>> reports = new ConcurrentHashMap<>();

    /** Null unless the state allows concurrent reads. */
    private volatile ConcurrentReads<M> concurrent;

    private volatile Timer timeouts;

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
    void runOn(ConcurrentReads<M> threads, Timer timer) {
        timeouts = timer;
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
        return start(
                new FunctionRead<>(function, timeoutNanos),
                ask,
                (beside, read) -> beside.runUntilTimeout(read, timeouts));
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

    /** Sends a query that is no function to the node, and reports its progress during {@link #runReporting}. */
    <R> CompletableFuture<R> reporting(byte[] query, Supplier<RunningQuery> start, Supplier<CompletableFuture<R>> ask) {
        Query key = new Query(query);
        reports.put(key, start);
        return ask.get().whenComplete((response, failure) -> reports.remove(key, start));
    }

    /** Lets the state machine execute such a query. Called by the node. */
    void runReporting(byte[] query, Runnable execution) {
        Optional<RunningQuery> running =
                Optional.ofNullable(reports.remove(new Query(query))).map(Supplier::get);
        try {
            execution.run();
        } finally {
            running.ifPresent(RunningQuery::finish);
        }
    }

    /** A query that runs no function, and so needs none of the threads that read a concurrent store. */
    byte[] emptyQuery() {
        return mark.clone();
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
