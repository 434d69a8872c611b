package io.balsa.statemachine.client.features;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.client.engine.Dependents;
import io.balsa.statemachine.client.engine.Engine;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionConflictException;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.TransactionView;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls functions for {@link Session#transact}, again and again until what they have read is unchanged at the commit. */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class OptimisticTransactions {
    private static final int MOST_TRIES = 50;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Set while this thread runs a function. */
    private static final ThreadLocal<Boolean> RUNNING = new ThreadLocal<>();

    private final Engine engine;

    public OptimisticTransactions(Engine engine) {
        this.engine = engine;
    }

    public <T> T transact(Function<TransactionView, T> function) {
        requireOutermost();
        Tries tries = new Tries();
        while (true) {
            TransactionBuffer buffer = new TransactionBuffer(engine, true);
            Optional<Transaction> changes = Optional.empty();
            T result = null;
            try {
                result = run(function, buffer);
                changes = buffer.changes();
            } catch (RuntimeException e) {
                if (!buffer.isOutdated()) {
                    throw e;
                }
            } finally {
                buffer.end();
            }
            if (!buffer.isOutdated()
                    && (changes.isEmpty() || isCommitted(buffer, changes.get().commit()))) {
                return result;
            }
            sleep(tries.nextPauseNanos());
        }
    }

    public <T> CompletableFuture<T> transactAsync(Function<TransactionView, CompletableFuture<T>> function) {
        requireOutermost();
        CompletableFuture<T> result = new CompletableFuture<>();
        Tries tries = new Tries();
        engine.runtime().callbacks().execute(() -> attempt(function, tries, result));
        return result;
    }

    private <T> void attempt(
            Function<TransactionView, CompletableFuture<T>> function, Tries tries, CompletableFuture<T> result) {
        TransactionBuffer buffer = new TransactionBuffer(engine, false);
        CompletableFuture<T> answer;
        try {
            answer = Objects.requireNonNull(run(function, buffer), "the function must return a future");
        } catch (RuntimeException | Error e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.thenCompose(value -> {
                    Optional<Transaction> changes = buffer.changes();
                    buffer.end();
                    CompletableFuture<Boolean> committed = buffer.isOutdated() || changes.isEmpty()
                            ? CompletableFuture.completedFuture(!buffer.isOutdated())
                            : changes.get().commitAsync().thenApply(done -> isCommitted(buffer, done));
                    return committed.thenAccept(isDone -> {
                        if (isDone) {
                            result.complete(value);
                        } else {
                            later(function, tries, result);
                        }
                    });
                })
                .exceptionally(failure -> {
                    buffer.end();
                    if (buffer.isOutdated()) {
                        later(function, tries, result);
                    } else {
                        result.completeExceptionally(Failures.unwrap(failure));
                    }
                    return null;
                });
    }

    private <T> void later(
            Function<TransactionView, CompletableFuture<T>> function, Tries tries, CompletableFuture<T> result) {
        long pauseNanos;
        try {
            pauseNanos = tries.nextPauseNanos();
        } catch (TransactionConflictException e) {
            result.completeExceptionally(e);
            return;
        }
        // A closed session runs no more tasks.
        Dependents.Dependent untilClosed = () -> result.completeExceptionally(engine.closed("the transaction"));
        engine.dependents().add(untilClosed);
        engine.runtime().schedule(pauseNanos, () -> {
            engine.dependents().remove(untilClosed);
            engine.runtime().callbacks().execute(() -> attempt(function, tries, result));
        });
    }

    private static void requireOutermost() {
        if (RUNNING.get() != null) {
            throw new IllegalStateException("the function of a transaction can't begin another one");
        }
    }

    private static <A> A run(Function<TransactionView, A> function, TransactionBuffer buffer) {
        RUNNING.set(true);
        try {
            return function.apply(buffer);
        } finally {
            RUNNING.remove();
        }
    }

    /** @return false if the function must be called again */
    private static boolean isCommitted(TransactionBuffer buffer, TransactionResult result) {
        if (result.succeeded()) {
            return true;
        }
        if (result.failedAction().isPresent()) {
            throw new TransactionConflictException("the transaction has changed nothing, since this was impossible: "
                    + result.failedAction().get());
        }
        Condition failed = result.failedCondition().orElseThrow();
        if (!buffer.hasRead(failed)) {
            throw new TransactionConflictException(
                    "the transaction has changed nothing, since this condition did not hold: " + failed);
        }
        return false;
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Wire.withCause(
                    new NotAppliedException("the transaction was given up: the calling thread was interrupted"), e);
        }
    }

    /** The tries of one call, with growing pauses between them. */
    private final class Tries {
        private final long beganNanos = engine.runtime().nanoTime();
        private SplittableRandom random;
        private int count;

        /** @throws TransactionConflictException if there were enough tries */
        long nextPauseNanos() {
            count++;
            boolean isLate = engine.runtime().nanoTime() - beganNanos
                    > Durations.toNanos(engine.options().requestTimeout());
            if (count == MOST_TRIES || isLate) {
                throw new TransactionConflictException(
                        "the transaction has changed nothing: others have changed what it" + " had read, at each of "
                                + count + " tries; try again when there is less to do, or read less");
            }
            if (random == null) {
                random = new SplittableRandom(
                        ByteBuffer.wrap(engine.runtime().nonce(Long.BYTES)).getLong());
            }
            long longest = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(count, 20));
            return random.nextLong(longest);
        }
    }
}
