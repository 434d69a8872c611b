package io.balsa.raft.internal.group.reads;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One function that reads the state, and its outcome. It runs at most once. */
final class FunctionRead<M, R> {
    private final Function<? super M, ? extends R> function;
    private final CompletableFuture<R> result = new CompletableFuture<>();

    // The thread that has run the function publishes its outcome when it passes the read on.
    private R value;
    private Throwable thrown;

    FunctionRead(Function<? super M, ? extends R> function) {
        this.function = function;
    }

    /** The function's result; null if it has not run, or has failed. */
    R value() {
        return value;
    }

    /**
     * Runs the function. Called on the thread that may access the state. A failing function must not harm that thread
     * or other reads.
     */
    void run(M state) {
        try {
            value = function.apply(state);
        } catch (Throwable failure) {
            // Errors are for the caller too, even a full heap: a read has changed nothing.
            thrown = failure;
        }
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
