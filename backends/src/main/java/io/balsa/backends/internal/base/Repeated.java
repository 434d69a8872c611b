package io.balsa.backends.internal.base;

import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends requests again until they are answered. The pauses double up to a maximum. They are random, so that many clients do not
 * return at the same moment. Thread-safe.
 */
public final class Repeated {
    private final Timer timer;
    private final Backoff backoff;

    public Repeated(Timer timer, Duration first, Duration longest) {
        this.timer = timer;
        this.backoff = Backoff.of(first, longest);
    }

    /**
     * Sends a request until it succeeds.
     *
     * @param request sends it once; may run on the timer's thread, so it must not block
     * @param isWorthAnother whether it is sent again after this failure
     */
    public <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request, Predicate<Throwable> isWorthAnother) {
        return send(new CompletableFuture<>(), request, isWorthAnother);
    }

    /**
     * The same with a future of the caller, for example one with a time limit. The request is not sent again after the future is
     * done.
     */
    public <T> CompletableFuture<T> send(
            CompletableFuture<T> result, Supplier<CompletableFuture<T>> request, Predicate<Throwable> isWorthAnother) {
        attempt(result, request, isWorthAnother, 0);
        return result;
    }

    // The result receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    private <T> void attempt(
            CompletableFuture<T> result,
            Supplier<CompletableFuture<T>> request,
            Predicate<Throwable> isWorthAnother,
            int retries) {
        if (result.isDone()) {
            return;
        }
        request.get().whenComplete((answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else if (isWorthAnother.test(Futures.unwrap(failure))) {
                timer.schedule(
                        backoff.jitteredNanos(retries), () -> attempt(result, request, isWorthAnother, retries + 1));
            } else {
                result.completeExceptionally(Futures.unwrap(failure));
            }
        });
    }
}
