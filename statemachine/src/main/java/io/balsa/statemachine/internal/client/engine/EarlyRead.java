package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A read that begins before the first session is open. It waits for that session: otherwise a server that has not reached
 * its cluster yet could answer with an old or empty state.
 */
public final class EarlyRead<T> implements SessionSuccession.Waiter, Dependents.Dependent {
    private final Engine engine;
    private final String what;
    private final long deadlineNanos;
    private final Function<Duration, CompletableFuture<T>> read;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private boolean isSent;

    private EarlyRead(Engine engine, String what, Duration timeout, Function<Duration, CompletableFuture<T>> read) {
        this.engine = engine;
        this.what = what;
        this.deadlineNanos = engine.runtime().nanoTime() + Durations.toNanos(timeout);
        this.read = read;
    }

    /**
     * Reads as soon as the first session is open.
     *
     * @param timeout the time for opening the session and for the answer together
     * @param read starts the read, with the remaining time
     */
    static <T> CompletableFuture<T> start(
            Engine engine,
            Consumer<Query.Builder> query,
            String what,
            Duration timeout,
            Function<Duration, CompletableFuture<T>> read) {
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        EarlyRead<T> early = new EarlyRead<>(engine, what, timeout, read);
        return Futures.begin(() -> {
            engine.waits().enter(what, early.result);
            engine.loop().run(early::begin);
            return early.result;
        });
    }

    private void begin() {
        Runnable cancelTimeout = engine.loop().schedule(remainingNanos(), this::givenUp);
        engine.dependents().add(this);
        engine.sessions().whenOpen(this);
        engine.loop().when(result, (value, failure) -> {
            cancelTimeout.run();
            engine.dependents().remove(this);
            engine.sessions().forget(this);
        });
    }

    private long remainingNanos() {
        return deadlineNanos - engine.runtime().nanoTime();
    }

    @Override
    public void opened(ClusterSession open) {
        if (isWaiting()) {
            isSent = true;
            Futures.pass(() -> read.apply(Durations.atLeastOneMilli(Duration.ofNanos(remainingNanos()))), result);
        }
    }

    @Override
    public boolean isWaiting() {
        return !result.isDone();
    }

    @Override
    public void givenUp() {
        // A read that was sent has its own timeout.
        if (!isSent) {
            result.completeExceptionally(engine.sessions().notOpened(what));
        }
    }

    @Override
    public void repair() {
        givenUp();
    }

    @Override
    public void sessionEnded() {
        result.completeExceptionally(engine.closed(what));
    }
}
