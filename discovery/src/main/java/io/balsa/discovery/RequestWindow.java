package io.balsa.discovery;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Futures;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Limits the number of requests to the registry at one time. Further requests wait, up to a limit. */
final class RequestWindow {
    private static final int MOST_AT_ONCE = 256;
    private static final int MOST_WAITING = 100_000;

    // Guarded by this.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int atOnce;
    /** Whether a thread is starting waiting requests. That thread also uses the room that other threads make meanwhile. */
    private boolean isBeginning;

    /**
     * Starts a request now, or when enough earlier requests are over.
     *
     * @param answer gets the result. If the request is complete at once, a request that a continuation submits starts after that continuation has
     *     returned, so a chain of them does not overflow the stack
     */
    // The answer receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    <T> void submit(Supplier<CompletableFuture<T>> request, CompletableFuture<T> answer) {
        boolean isAccepted = enqueue(() -> Futures.begin(request).whenComplete((value, failure) -> {
            ended();
            Futures.complete(answer, value, failure);
        }));
        if (isAccepted) {
            beginWaiting();
        } else {
            answer.completeExceptionally(new NotAppliedException(
                    "too many requests to the registry wait: " + MOST_WAITING + "; wait for some of them"));
        }
    }

    private synchronized boolean enqueue(Runnable request) {
        return waiting.size() < MOST_WAITING && waiting.add(request);
    }

    private void ended() {
        synchronized (this) {
            atOnce--;
        }
        beginWaiting();
    }

    private void beginWaiting() {
        synchronized (this) {
            if (isBeginning) {
                return;
            }
            isBeginning = true;
        }
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
    }

    private synchronized Runnable next() {
        if (waiting.isEmpty() || atOnce == MOST_AT_ONCE) {
            isBeginning = false;
            return null;
        }
        atOnce++;
        return waiting.remove();
    }
}
