package io.balsa.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One function that reads the state. If an attempt takes too long, the node may run the function again; the result of
 * any run is valid. So a slow function runs only once, and later attempts get its result.
 */
final class FunctionRead<M, R> {
    /** A read with a very short timeout still expects the current state. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Function<? super M, ? extends R> function;
    private final long beganNanos = System.nanoTime();
    private final long timeoutNanos;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private volatile R value;
    private volatile Throwable thrown;
    private volatile boolean wasSlow;

    FunctionRead(Function<? super M, ? extends R> function, long timeoutNanos) {
        this.function = function;
        this.timeoutNanos = Math.max(timeoutNanos, MIN_TIMEOUT_NANOS);
    }

    boolean isOverdue() {
        return remainingNanos() < 0;
    }

    long remainingNanos() {
        return timeoutNanos - (System.nanoTime() - beganNanos);
    }

    /** The result of the last run that has succeeded; null if there is none. */
    R value() {
        return value;
    }

    /**
     * Runs the function. Called on the thread that may access the state. A failing function must not harm that thread
     * or other reads.
     */
    void run(M state) {
        if (wasSlow) {
            return;
        }
        long startNanos = System.nanoTime();
        try {
            value = function.apply(state);
            thrown = null;
        } catch (Throwable failure) {
            // Errors are for the caller too, even a full heap: a read has changed nothing.
            thrown = failure;
        }
        wasSlow = System.nanoTime() - startNanos >= SLOW_NANOS;
    }

    /** @param failure why the node did not serve the read; null if it did */
    void complete(Throwable failure) {
        Throwable reason = failure == null ? thrown : failure;
        if (reason == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(reason);
        }
    }

    CompletableFuture<R> result() {
        return result;
    }
}
