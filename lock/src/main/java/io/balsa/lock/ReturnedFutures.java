package io.balsa.lock;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.statemachine.session.Registration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Follows the work of a blocking {@code withLock} that goes on after it has returned a future. */
// The caller of withLock gets the outcome from the future itself.
@SuppressWarnings("FutureReturnValueIgnored")
final class ReturnedFutures {
    private static final Log LOG = Log.of(ReturnedFutures.class);

    private ReturnedFutures() {}

    /**
     * Completes {@code finished} when the work that returned this value no longer needs its locks: at once, unless it
     * is a future.
     */
    static void follow(Object value, LockScope scope, CompletableFuture<Void> finished) {
        if (value instanceof CompletionStage<?> stage) {
            followStage(stage, scope, finished);
        } else if (value instanceof Future<?> future && !future.isDone()) {
            // Such a future has no callback.
            ThreadShortage.startThread("balsa-lock-future", () -> {
                try {
                    await(future);
                } finally {
                    finished.complete(null);
                }
            });
        } else {
            finished.complete(null);
        }
    }

    /** False for a stage that can't tell. */
    static boolean isDone(Object value) {
        // A minimal stage rejects the question, but its copy does not.
        return value instanceof CompletableFuture<?> stage
                ? stage.toCompletableFuture().isDone()
                : value instanceof Future<?> future && future.isDone();
    }

    private static void followStage(CompletionStage<?> stage, LockScope scope, CompletableFuture<Void> finished) {
        Registration loss = scope.onLost(() -> {
            if (stage instanceof CompletableFuture<?> future) {
                // A minimal stage rejects completion, but its copy does not.
                future.toCompletableFuture().completeExceptionally(scope.lost(true, null, new CancellationException()));
            }
        });
        stage.whenComplete((result, failure) -> {
            loss.close();
            if (failure == null || scope.isValid()) {
                finished.complete(null);
            } else {
                // The listener above may have failed the future, which stops no code.
                ApplicationThreads.schedule(LockScope.STOP_TIMEOUT, () -> finished.complete(null));
            }
        });
    }

    private static void await(Future<?> future) {
        while (!future.isDone()) {
            try {
                future.get();
            } catch (InterruptedException | ExecutionException | CancellationException e) {
                LOG.debug("the wait for the future of withLock has no result", e);
            }
        }
    }
}
