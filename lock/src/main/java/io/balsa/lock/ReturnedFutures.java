package io.balsa.lock;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Follows the work of {@code withLock} or {@code withLockAsync} that goes on after it has returned a future. */
// The caller gets the outcome from the future itself, or from its copy.
@SuppressWarnings("FutureReturnValueIgnored")
final class ReturnedFutures {
    private static final long MAX_POLL_MILLIS = 50;

    private ReturnedFutures() {}

    /**
     * Reaches the end when the work that returned this value no longer needs its locks: at once, unless it is a future.
     *
     * @param released completes after that, when the locks are released or left to a transaction
     * @return the result for the caller of a blocking call
     */
    // The value is a plain CompletableFuture, so its copy has every type that it has.
    @SuppressWarnings("unchecked")
    static <T> T follow(T value, LockScope scope, WorkEnd end, CompletableFuture<?> released) {
        if (isDone(value) || isTimerHandle(value)) {
            end.reach();
            return value;
        }
        end.await(value);
        if (value instanceof CompletableFuture<?> work && work.getClass() == CompletableFuture.class) {
            CompletableFuture<Object> copy = new CompletableFuture<>();
            // A handler of the copy gets the same exception as one of the work's future, wrapped or not.
            passOutcome(work, scope, copy, UnaryOperator.identity(), end::wasHeld, () -> {
                end.reach();
                return released;
            });
            return (T) copy;
        }
        if (value instanceof CompletionStage<?> stage) {
            followStage(stage, scope, end);
        } else if (value instanceof Future<?> future) {
            poll(future, end, 1);
        } else {
            end.reach();
        }
        return value;
    }

    /**
     * Completes the caller's future after the work and the release, or fails it as soon as a lock is lost. The work's
     * future is left alone: cancelling it would stop no running code, and hide when the other keys can be released.
     *
     * @param reported makes the failure of the result from that of the work, or null from null
     * @param wasHeld says whether the locks have lasted, once the work has finished
     */
    static <T> void passOutcome(
            CompletionStage<? extends T> work,
            LockScope scope,
            CompletableFuture<T> result,
            UnaryOperator<Throwable> reported,
            BooleanSupplier wasHeld,
            Supplier<CompletableFuture<?>> release) {
        CompletableFuture<T> finished = new CompletableFuture<>();
        Registration loss = scope.onLost(() -> result.completeExceptionally(scope.lostDuring(finished)));
        work.whenComplete((value, failure) -> {
            loss.close();
            Throwable cause = Futures.unwrap(failure);
            Throwable outcome = wasHeld.getAsBoolean() ? reported.apply(failure) : scope.lost(true, value, cause);
            release.get().thenRun(() -> {
                // In this order: a continuation of the result may wait for the final outcome.
                Futures.complete(finished, value, cause);
                if (outcome == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(outcome);
                }
            });
        });
    }

    /** False for a stage that can't tell, and for a value that is no future. */
    static boolean isDone(Object value) {
        // A minimal stage rejects the question, but its copy does not.
        return value instanceof CompletableFuture<?> stage
                ? stage.toCompletableFuture().isDone()
                : value instanceof Future<?> future && future.isDone();
    }

    /** Whether the value is a task that is periodic or not yet due, as an expression lambda returns it by accident. */
    private static boolean isTimerHandle(Object value) {
        return (value instanceof RunnableScheduledFuture<?> task && task.isPeriodic())
                || (value instanceof ScheduledFuture<?> scheduled && scheduled.getDelay(TimeUnit.NANOSECONDS) > 0);
    }

    /** A copy would not have the type of such a stage, so the caller gets the stage itself. */
    private static void followStage(CompletionStage<?> stage, LockScope scope, WorkEnd end) {
        Registration loss = scope.onLost(() -> {
            if (stage instanceof CompletableFuture<?> future) {
                // A minimal stage rejects completion, but its copy does not.
                future.toCompletableFuture().completeExceptionally(scope.lost(true, null, new CancellationException()));
            }
        });
        stage.whenComplete((result, failure) -> {
            loss.close();
            if (failure == null || scope.isValid()) {
                end.reach();
            } else {
                // The listener above may have failed the future, which stops no code.
                ApplicationThreads.schedule(LockScope.STOP_TIMEOUT, end::reach);
            }
        });
    }

    /** Such a future has no callback. A wrapper hides that a task is periodic, until it has a delay again. */
    private static void poll(Future<?> future, WorkEnd end, long delayMillis) {
        ApplicationThreads.schedule(Duration.ofMillis(delayMillis), () -> {
            boolean isRunning = false;
            try {
                isRunning = !end.reached().isDone() && !future.isDone() && !isTimerHandle(future);
            } finally {
                if (isRunning) {
                    poll(future, end, Math.min(2 * delayMillis, MAX_POLL_MILLIS));
                } else {
                    end.reach();
                }
            }
        });
    }
}
