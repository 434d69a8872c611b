package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionConflictException;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.TransactionView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls functions for {@link Session#transact}, again and again until what they have read is unchanged at the commit. */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class OptimisticTransactions {
    private static final int MAX_ATTEMPTS = 50;
    private static final Backoff BACKOFF = Backoff.ofMillis(2, 500);

    /** Set while this thread runs a function. */
    private static final ThreadLocal<Boolean> RUNNING = new ThreadLocal<>();

    private final Engine engine;

    public OptimisticTransactions(Engine engine) {
        this.engine = engine;
    }

    /** Runs everything on the calling thread, so each future of the retry loop is complete when the loop gets it. */
    public <T> T transact(Function<TransactionView, T> function) {
        requireOutermost();
        Run<T> run = new Run<>(view -> CompletableFuture.completedFuture(function.apply(view)), true);
        run.attempt();
        Throwable failure = run.result.handle((value, thrown) -> thrown).join();
        if (failure != null) {
            OptimisticTransactions.<RuntimeException>rethrow(failure);
        }
        return run.result.join();
    }

    /** The caller gets exactly what its function has thrown, which in other JVM languages may be a checked exception. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void rethrow(Throwable failure) throws E {
        throw (E) failure;
    }

    public <T> CompletableFuture<T> transactAsync(Function<TransactionView, CompletableFuture<T>> function) {
        requireOutermost();
        Run<T> run = new Run<>(function, false);
        engine.runtime().callbacks().execute(run::attempt);
        return run.result;
    }

    private static void requireOutermost() {
        if (RUNNING.get() != null) {
            throw new IllegalStateException("the function of a transaction can't begin another one");
        }
    }

    /** @return false if the function must be called again */
    private static boolean isCommitted(TransactionBuffer buffer, TransactionResult result) {
        if (result.succeeded()) {
            return true;
        }
        if (result.failedAction().orElse(null) instanceof Action.Put keeping) {
            throw new NoSuchKeyException(keeping.key());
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

    /** The attempts of one call. */
    private final class Run<T> {
        private final Function<TransactionView, CompletableFuture<T>> function;
        private final boolean blocks;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final long startNanos = engine.runtime().nanoTime();
        private SplittableRandom random;
        private int attempts;

        Run(Function<TransactionView, CompletableFuture<T>> function, boolean blocks) {
            this.function = function;
            this.blocks = blocks;
        }

        void attempt() {
            if (result.isDone()) {
                return;
            }
            attempts++;
            int history = engine.history();
            TransactionBuffer buffer = new TransactionBuffer(engine, blocks);
            call(buffer).whenComplete((value, failure) -> {
                buffer.end();
                if (buffer.isOutdated()) {
                    retry("the cluster could no longer serve the revision of its first read");
                } else if (history != engine.history()) {
                    retry("the cluster was set up again or restored");
                } else if (failure != null) {
                    result.completeExceptionally(blocks ? failure : Failures.unwrap(failure));
                } else if (!result.isDone()) {
                    // Otherwise the caller has cancelled the future, or has let it time out.
                    commit(buffer, value);
                }
            });
        }

        private CompletableFuture<T> call(TransactionBuffer buffer) {
            RUNNING.set(true);
            try {
                return Objects.requireNonNull(function.apply(buffer), "the function must return a future");
            } catch (Throwable failure) {
                return CompletableFuture.failedFuture(failure);
            } finally {
                RUNNING.remove();
            }
        }

        private void commit(TransactionBuffer buffer, T value) {
            CompletableFuture.completedFuture(buffer)
                    .thenCompose(ended -> ended.changes()
                            .map(changes -> send(changes).thenApply(done -> isCommitted(buffer, done)))
                            .orElse(CompletableFuture.completedFuture(true)))
                    .whenComplete((isCommitted, failure) -> {
                        if (failure != null || isCommitted) {
                            Futures.complete(result, value, failure);
                        } else {
                            retry("others have changed what it had read");
                        }
                    });
        }

        private CompletableFuture<TransactionResult> send(Transaction changes) {
            return blocks ? CompletableFuture.completedFuture(changes.commit()) : changes.commitAsync();
        }

        private void retry(String reason) {
            try {
                long delayNanos = nextDelayNanos(reason);
                if (blocks) {
                    sleep(delayNanos);
                    attempt();
                } else {
                    attemptAfter(delayNanos);
                }
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }

        private void attemptAfter(long delayNanos) {
            // A closed session runs no more tasks.
            Dependents.Dependent untilClosed = () -> result.completeExceptionally(engine.closed("the transaction"));
            engine.dependents().add(untilClosed);
            engine.runtime().schedule(delayNanos, () -> {
                engine.dependents().remove(untilClosed);
                engine.runtime().callbacks().execute(this::attempt);
            });
        }

        /** @throws TransactionConflictException if there were enough attempts */
        private long nextDelayNanos(String reason) {
            Duration timeout = engine.options().requestTimeout();
            boolean isLate = engine.runtime().nanoTime() - startNanos > Durations.toNanos(timeout);
            if (attempts == MAX_ATTEMPTS || isLate) {
                throw new TransactionConflictException("the transaction has changed nothing: " + reason + " (attempt "
                        + attempts
                        + (isLate ? ", past the request timeout of " + Durations.text(timeout) : ", the last one")
                        + "); retry under less contention, or make the function read less and finish sooner");
            }
            if (random == null) {
                random = new SplittableRandom(
                        ByteBuffer.wrap(engine.runtime().nonce(Long.BYTES)).getLong());
            }
            // From zero on: clients that contend for one key must spread out.
            return random.nextLong(BACKOFF.delayNanos(attempts));
        }
    }
}
