package io.balsa.lock;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for the futures of locks, and unwraps their failures. */
final class LockFutures {
    /** For futures that complete by themselves within a known time. */
    static final Duration FOR_EVER = Duration.ofDays(3_650);

    private LockFutures() {}

    /** What is left of a wait; never negative. */
    static Duration left(Duration wait, long elapsedNanos) {
        Duration left = wait.minusNanos(elapsedNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Waits for a grant. An interrupt cancels the request, so that it has no effect. */
    static <T> T joinOrCancel(CompletableFuture<T> future, String what) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw Futures.rethrown(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (future.cancel(false)) {
                NotAppliedException failure =
                        new NotAppliedException(what + " was given up: the calling thread was interrupted");
                failure.initCause(e);
                throw failure;
            }
            // The answer has just come, with a lease that only the caller can release.
            return Futures.awaitInAnyCase(future, FOR_EVER, what);
        }
    }

    /** The request failure of a backend's future. Any other exception is a defect, and is thrown. */
    static RequestException requestFailure(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof RequestException request) {
            return request;
        }
        throw new IllegalStateException(cause);
    }
}
