package io.balsa.raft.internal.client;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for the answers of requests, and passes them to other futures. */
public final class Futures {
    private Futures() {}

    /**
     * Waits for an answer.
     *
     * @param what names the request in messages
     * @throws RequestException if that is how the request has failed; {@link OutcomeUnknownException} after the time limit or an interrupt
     */
    public static <T> T await(CompletableFuture<T> answer, Duration limit, String what) {
        try {
            return answer.get(Durations.toNanos(limit), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw rethrown(e);
        } catch (TimeoutException e) {
            throw unknown(what + " was not answered in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown(what + ": the calling thread was interrupted before the answer came", e);
        }
    }

    /** Like {@link #await}, but an interrupt does not end the wait. For requests that give something back. */
    public static <T> T awaitInAnyCase(CompletableFuture<T> answer, Duration limit, String what) {
        try {
            return Uninterrupted.get(answer, Durations.toNanos(limit));
        } catch (ExecutionException e) {
            throw rethrown(e);
        } catch (TimeoutException e) {
            throw unknown(what + " was not answered in time", e);
        }
    }

    private static RequestException unknown(String message, Exception cause) {
        OutcomeUnknownException failure = new OutcomeUnknownException(message);
        failure.initCause(cause);
        return failure;
    }

    /** The exception for a caller that has waited for a future. */
    public static RuntimeException rethrown(ExecutionException failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException runtime ? runtime : new IllegalStateException(cause);
    }

    /** The cause inside a {@link CompletionException} or {@link ExecutionException}; null stays null. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Starts a request. The future fails if it can't start. */
    public static <T> CompletableFuture<T> begin(Supplier<? extends CompletionStage<T>> request) {
        try {
            return request.get().toCompletableFuture();
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Starts a request and completes a future with its result, or with its failure if it can't start. */
    // The target receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static <T> void pass(Supplier<CompletableFuture<T>> request, CompletableFuture<T> target) {
        begin(request).whenComplete((value, failure) -> complete(target, value, failure));
    }

    /** A copy whose continuations run on the given executor, where the application may block. */
    // The copy receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static <T> CompletableFuture<T> handOver(CompletableFuture<T> answer, Executor callers) {
        CompletableFuture<T> handed = new CompletableFuture<>();
        answer.whenComplete((value, failure) -> callers.execute(() -> complete(handed, value, failure)));
        return handed;
    }

    /** Completes a future with a value or a failure. Returns false if it was complete. */
    public static <T> boolean complete(CompletableFuture<T> target, T value, Throwable failure) {
        return failure == null ? target.complete(value) : target.completeExceptionally(unwrap(failure));
    }
}
