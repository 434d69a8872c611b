package io.balsa.backends;

import io.balsa.raft.client.Futures;
import io.balsa.raft.client.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends requests again until they are answered. The pauses double up to a maximum. They are random, so that many clients do not
 * return at the same moment. Thread-safe.
 */
public final class Repeated {
    private final Timer timer;
    private final long firstNanos;
    private final long longestNanos;

    public Repeated(Timer timer, Duration first, Duration longest) {
        this.timer = timer;
        this.firstNanos = first.toNanos();
        this.longestNanos = longest.toNanos();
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
        attempt(result, request, isWorthAnother, firstNanos);
        return result;
    }

    // The result receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    private <T> void attempt(
            CompletableFuture<T> result,
            Supplier<CompletableFuture<T>> request,
            Predicate<Throwable> isWorthAnother,
            long pauseNanos) {
        if (result.isDone()) {
            return;
        }
        request.get().whenComplete((answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else if (isWorthAnother.test(Futures.unwrap(failure))) {
                long nextNanos = Math.min(2 * pauseNanos, longestNanos);
                timer.schedule(
                        ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos + 1),
                        () -> attempt(result, request, isWorthAnother, nextNanos));
            } else {
                result.completeExceptionally(Futures.unwrap(failure));
            }
        });
    }
}
