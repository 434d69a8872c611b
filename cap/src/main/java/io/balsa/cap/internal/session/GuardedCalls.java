package io.balsa.cap.internal.session;

import io.balsa.cap.CapEvent;
import io.balsa.cap.CapListener;
import io.balsa.cap.CapManager;
import io.balsa.cap.CapState;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.NoQuorumException;
import io.balsa.cap.internal.manager.Refusals;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.session.CounterOverflowException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.NoSuchKeyException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends requests only if the {@link CapState} allows them, and gives them up when it does not any more. So none waits for a quorum that is
 * not there. Thread-safe.
 */
public final class GuardedCalls implements CapListener, AutoCloseable {
    private final CapManager manager;
    private final LongSupplier nanoTime;
    private final Set<UnderWay<?>> underWay = ConcurrentHashMap.newKeySet();

    /** A request without an answer yet. Each is another one, so it is not a record. */
    private static final class UnderWay<T> {
        private final ConsistencyLevel level;
        private final boolean isWrite;
        private final CompletableFuture<T> result = new CompletableFuture<>();

        UnderWay(ConsistencyLevel level, boolean isWrite) {
            this.level = level;
            this.isWrite = isWrite;
        }

        void giveUp(String reason) {
            result.completeExceptionally(
                    isWrite
                            ? new OutcomeUnknownException(
                                    "the write was under way when the cluster fell apart, and may or may not have"
                                            + " been applied; read the state to find out: " + reason)
                            : new NoQuorumException(reason));
        }
    }

    public GuardedCalls(CapManager manager, LongSupplier nanoTime) {
        this.manager = manager;
        this.nanoTime = nanoTime;
        manager.addListener(this);
    }

    /** Sends a request. The future fails at once with a {@link NoQuorumException} if it is refused. */
    public <T> CompletableFuture<T> call(
            ConsistencyLevel level, boolean isWrite, Supplier<CompletableFuture<T>> request) {
        return call(level, isWrite, true, request);
    }

    /** The same for a strong request that may wait on purpose, such as one for a lock. It never counts as slow. */
    public <T> CompletableFuture<T> callThatMayWait(Supplier<CompletableFuture<T>> request) {
        return call(ConsistencyLevel.STRONG, true, false, request);
    }

    private <T> CompletableFuture<T> call(
            ConsistencyLevel level, boolean isWrite, boolean isTimed, Supplier<CompletableFuture<T>> request) {
        Optional<String> refusal = refusalOf(level, isWrite);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(new NoQuorumException(refusal.get()));
        }
        UnderWay<T> call = new UnderWay<>(level, isWrite);
        long began = nanoTime.getAsLong();
        CompletableFuture<T> sent = request.get();
        underWay.add(call);
        var unused = sent.whenComplete((answer, failure) -> {
            underWay.remove(call);
            Throwable cause = Futures.unwrap(failure);
            manager.requests().record(isFaultOfNode(cause), isTimed ? nanoTime.getAsLong() - began : 0);
            if (failure == null) {
                call.result.complete(answer);
            } else {
                call.result.completeExceptionally(cause);
            }
        });
        // The state may have changed before the listener knew of this request.
        refusalOf(level, isWrite).ifPresent(call::giveUp);
        return call.result;
    }

    /** Whether a failure tells that the node or the cluster is in trouble, and not that the request can't be served at all. */
    private static boolean isFaultOfNode(Throwable failure) {
        return failure instanceof RequestException
                && !(failure instanceof AccessDeniedException
                        || failure instanceof StateFullException
                        || failure instanceof InvalidRequestException
                        || failure instanceof MalformedRequestException
                        || failure instanceof NoSuchKeyException
                        || failure instanceof CounterOverflowException);
    }

    private Optional<String> refusalOf(ConsistencyLevel level, boolean isWrite) {
        return Refusals.of(manager, level, isWrite);
    }

    /** How many requests wait for an answer. */
    int underWay() {
        return underWay.size();
    }

    @Override
    public void onChange(CapEvent event) {
        underWay.forEach(call -> refusalOf(call.level, call.isWrite).ifPresent(call::giveUp));
    }

    /** Waits for a request, which ends by itself. */
    public static <T> T await(CompletableFuture<T> call) {
        return Futures.await(call, ChronoUnit.FOREVER.getDuration(), "the request");
    }

    @Override
    public void close() {
        manager.removeListener(this);
    }
}
