package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.Loop;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** One connection, from the beginning of its opening to its end. Thread-safe. */
// No caller waits until a connection is closed that is no longer wanted.
@SuppressWarnings("FutureReturnValueIgnored")
final class Link<C extends StatefulConnection<String, String>> {
    private final CompletableFuture<C> opened = new CompletableFuture<>();
    private final Loop loop;
    private final long begunNanos;

    /** Begins to open the connection. */
    Link(Loop loop, Supplier<? extends CompletionStage<? extends C>> opening) {
        this.loop = loop;
        this.begunNanos = loop.nanoTime();
        CompletionStage<? extends C> begun;
        try {
            begun = opening.get();
        } catch (RuntimeException e) {
            // A client that was shut down throws various exceptions.
            begun = CompletableFuture.failedFuture(e);
        }
        begun.whenComplete((open, failure) -> {
            if (failure != null) {
                opened.completeExceptionally(failure);
            } else if (!opened.complete(open)) {
                // It is no longer wanted.
                open.closeAsync();
            }
        });
    }

    CompletableFuture<C> opened() {
        return opened;
    }

    /** The open connection, which may be broken for now; null if there is none. */
    C open() {
        return opened.isDone() && !opened.isCompletedExceptionally() ? opened.join() : null;
    }

    long ageNanos() {
        return loop.nanoTime() - begunNanos;
    }

    /** Whether another connection must be opened: this one failed, or did not open within the timeout. */
    boolean isOver(long timeoutNanos) {
        if (!opened.isDone()) {
            return ageNanos() >= timeoutNanos;
        }
        C open = open();
        // A client without automatic reconnects leaves closed connections behind.
        return open == null || (!open.isOpen() && !open.getOptions().isAutoReconnect());
    }

    /** Closes the connection, also if it opens later. */
    CompletableFuture<Void> close() {
        boolean isUnopened = opened.completeExceptionally(new RedisException("it did not accept a connection in time"));
        return isUnopened || open() == null ? CompletableFuture.completedFuture(null) : open().closeAsync();
    }
}
