package io.balsa.raft.internal.group.reads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.engine.BatchCalls;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.BatchService;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Runs functions of this process on the state, at the point where the node answers queries: between two commands, and
 * with the requested consistency. For a concurrent store, the node only confirms the consistency. Thread-safe.
 *
 * @param <M> the type of the state
 */
public final class FunctionReads<M> {
    private static final int MAX_BATCH_SIZE = 256;

    /** A batch is admitted as a whole, so it must be small beside the node's limit. */
    private static final int BATCHES_PER_LIMIT = 4;

    final BatchCalls calls;
    final BatchService node;
    final Supplier<? extends M> state;

    /** Null unless the state allows concurrent reads. */
    final ConcurrentReads<M> store;

    /** They split late batches. Null if the executor must get each result as a task of its own. */
    final Loop.Alarms alarms;

    final int maxBatchSize;

    /** Null if there is none. */
    private volatile Runnable guard;

    /** The latest batch of each consistency, which the next read tries to join. */
    private final Map<ReadConsistency, AtomicReference<ReadBatch<M>>> latest = new EnumMap<>(ReadConsistency.class);

    /**
     * @param client retries, times out and completes the application's reads; it knows only this node
     * @param state returns the current state; called before each function
     * @param store present if the state allows concurrent reads
     * @param alarms present if the client's executor may get the results of a batch as one task. They must outlive the
     *     client, and may run a task twice. Their tasks may block
     */
    public FunctionReads(
            RaftClient client,
            BatchService node,
            Supplier<? extends M> state,
            Optional<ConcurrentReads<M>> store,
            Optional<Loop.Alarms> alarms,
            int maxPendingReads) {
        this.calls = new BatchCalls(client);
        this.node = node;
        this.state = state;
        this.store = store.orElse(null);
        this.alarms = alarms.orElse(null);
        this.maxBatchSize = Math.min(MAX_BATCH_SIZE, maxPendingReads / BATCHES_PER_LIMIT);
        for (ReadConsistency consistency : ReadConsistency.values()) {
            latest.put(consistency, new AtomicReference<>());
        }
    }

    /**
     * Sets a check that runs just before each function, and fails it by throwing. Call it before the first read. A read
     * may have waited for the very entry which shows that the state is wrong.
     */
    public void checkBeforeEach(Runnable check) {
        guard = check;
    }

    private <R> FunctionRead<M, R> readOf(Function<? super M, ? extends R> function) {
        Runnable check = guard;
        if (check == null) {
            return new FunctionRead<>(function);
        }
        return new FunctionRead<>(current -> {
            check.run();
            return function.apply(current);
        });
    }

    /**
     * Runs a function of the application, in a {@link ReadBatch}.
     *
     * @param minIndex what a session read must see; otherwise 0
     * @return the function's result; fails with the exception of the function
     */
    public <R> CompletableFuture<R> read(
            ReadConsistency consistency, long minIndex, long timeoutNanos, Function<? super M, ? extends R> function) {
        FunctionRead<M, R> read = readOf(function);
        long nowNanos = calls.nanoTime();
        AtomicReference<ReadBatch<M>> open = latest.get(Objects.requireNonNull(consistency, "consistency"));
        ReadBatch<M> batch = open.get();
        if (batch == null || !batch.tryAdd(read, minIndex, nowNanos, timeoutNanos)) {
            batch = new ReadBatch<>(this, read, minIndex, nowNanos, timeoutNanos);
            batch.start(consistency);
            open.setRelease(batch);
        }
        return read.result();
    }

    /**
     * Runs a function for a remote client, which retries by itself. No application code follows, so the result does not
     * wait for the application's executor.
     *
     * @param bytes the size of a result, since the node limits the responses that it builds in one turn
     * @param onResponse gets the node's response, before the result completes
     * @return the function's result; fails unless that response is an answer
     */
    public <R> CompletableFuture<R> readForConnection(
            ClientRequest.Read request,
            Function<? super M, ? extends R> function,
            ToIntFunction<R> bytes,
            Consumer<ClientResponse> onResponse) {
        FunctionRead<M, R> read = readOf(function);
        long startNanos = calls.nanoTime();
        IntSupplier run = () -> {
            read.run(state.get());
            return read.value() == null ? 0 : bytes.applyAsInt(read.value());
        };
        CompletableFuture<?> unused = node.submit(request, new Single(store == null ? run : null))
                .thenAccept(response -> {
                    onResponse.accept(response);
                    if (!(response instanceof ClientResponse.Answer)) {
                        read.complete(new NotAppliedException("the node has not served the read"));
                    } else if (store == null) {
                        read.complete(null);
                    } else {
                        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
                        store.runForConnection(read, timeoutNanos, calls.nanoTime() - startNanos);
                    }
                })
                .exceptionally(failure -> {
                    read.complete(failure);
                    return null;
                });
        return read.result();
    }

    /** A read that takes no others. */
    private static final class Single implements FunctionBatch {
        /** Null if the node has nothing to run. */
        private IntSupplier function;

        Single(IntSupplier function) {
            this.function = function;
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public int remaining() {
            return function == null ? 0 : 1;
        }

        @Override
        public int runNext() {
            IntSupplier next = function;
            function = null;
            return next.getAsInt();
        }
    }
}
