package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.client.engine.ClusterSession;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.ParkedQuery;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One caller that waits for something at the cluster, up to a deadline.
 *
 * <p>The wait ends once: with an answer or a failure, when the caller cancels its future, or when the application closes the
 * session. Subclasses say what is asked, and what is given back in the end. Its state belongs to the loop, in which all methods
 * of the subclasses run.
 *
 * @param <T> the answer
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public abstract class ClusterWait<T> implements Dependents.Dependent {
    /** The pause after a request that failed at once. In this time a server usually finds its leader. */
    static final long RETRY_PAUSE_MILLIS = 50;

    final Engine engine;
    public final String what;

    /** Runs requests in the trace of the caller. */
    final Executor caller;

    private final Executor callbacks;
    private final long deadlineNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private volatile boolean isOver;
    private Runnable cancelTimeout = () -> {};
    private Runnable cancelDeadline = () -> {};
    private Runnable cancelRetry = () -> {};
    private Runnable cancelQuery = () -> {};
    private Runnable cancelKeepAlives = () -> {};

    /** @param callbacks completes the future of the caller */
    ClusterWait(Engine engine, String what, Duration wait, Executor callbacks) {
        this.engine = engine;
        this.what = what;
        this.caller = engine.options().tracing().here();
        this.callbacks = callbacks;
        this.deadlineNanos = engine.runtime().nanoTime() + Durations.toNanos(wait);
    }

    /** Starts a wait. The caller may cancel the future to give up. */
    public static <T> CompletableFuture<T> start(Supplier<ClusterWait<T>> wait) {
        try {
            return wait.get().start();
        } catch (NotAppliedException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private CompletableFuture<T> start() {
        engine.waits().enter(what, result);
        result.whenComplete((answer, failure) -> {
            if (!isOver) {
                engine.loop().run(() -> {
                    end();
                    engine.dependents().remove(this);
                });
            }
        });
        engine.loop().run(() -> {
            engine.dependents().add(this);
            if (!isOver) {
                caller.execute(this::begin);
            }
        });
        return result;
    }

    /** Starts the wait, and blocks until it ends. An interrupt gives it up. */
    public final T join() {
        start();
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (result.cancel(false)) {
                throw Wire.withCause(interrupted(), e);
            }
            // The answer has just come.
            return Failures.awaitInAnyCase(result, Duration.ZERO, what);
        }
    }

    /** The failure for a caller whose thread was interrupted. */
    RequestException interrupted() {
        return new NotAppliedException(what + " was given up: the calling thread was interrupted");
    }

    /** Sends the first request. */
    abstract void begin();

    /** Called at the end, perhaps several times. Gives back what the cluster stores for this wait. */
    void ended() {}

    final boolean isOver() {
        return isOver || result.isDone();
    }

    final void answer(T answer) {
        answer(answer, () -> {});
    }

    /** @param rejected called if the caller has given up, and does not get the answer */
    final void answer(T answer, Runnable rejected) {
        if (!end()) {
            rejected.run();
            return;
        }
        deliver(() -> {
            if (!result.complete(answer)) {
                engine.loop().run(rejected);
            }
        });
    }

    final void fail(Throwable failure) {
        RequestException cause =
                failure instanceof RequestException request ? request : Failures.ofCommand(what, failure);
        if (end()) {
            deliver(() -> result.completeExceptionally(cause));
        }
    }

    /** The wait stays a dependent until here, so that a repair finds it if its end is interrupted. */
    private void deliver(Runnable completion) {
        callbacks.execute(completion);
        engine.dependents().remove(this);
    }

    /** Ends the wait when the application closes the session. */
    @Override
    public final void sessionEnded() {
        fail(engine.closed(what));
    }

    @Override
    public final void repair() {
        end();
        deliver(() ->
                result.completeExceptionally(Failures.ofCommand(what, new OutcomeUnknownException(Engine.REPAIRED))));
    }

    /** @return false if the wait was over before */
    private boolean end() {
        boolean isFirst = !isOver;
        isOver = true;
        cancelTimeout.run();
        cancelKeepAlives.run();
        cancelKeepAlives = () -> {};
        stopAsking();
        ended();
        return isFirst;
    }

    /** Parks a query until it is answered, the wait ends or {@link #stopAsking} is called; see {@link ParkedQuery#await}. */
    final void await(long minIndex, Consumer<Query.Builder> query, Duration poll, Consumer<Answer> answered) {
        if (isOver()) {
            return;
        }
        caller.execute(() -> {
            CompletableFuture<Optional<Answer>> parked =
                    newQuery(minIndex).await(query, poll, ChronoUnit.FOREVER.getDuration());
            cancelQuery = () -> {
                if (!parked.isDone()) {
                    parked.cancel(false);
                }
            };
            engine.loop().follow(parked, (answer, failure) -> {
                if (failure == null) {
                    answer.ifPresent(answered);
                } else if (!parked.isCancelled()) {
                    // A permission may come back before the deadline.
                    retryAfter(RETRY_PAUSE_MILLIS, () -> await(minIndex, query, poll, answered));
                }
            });
        });
    }

    ParkedQuery newQuery(long minIndex) {
        return engine.parked().query(what, minIndex);
    }

    final void timeoutAfter(long delayNanos, Runnable action) {
        cancelTimeout = schedule(delayNanos, action);
    }

    final void atDeadline(Runnable action) {
        cancelDeadline.run();
        cancelDeadline = schedule(remainingNanos(), action);
    }

    /** Keeps the session from being silent for this long, until the wait ends. */
    final void limitSilence(ClusterSession open, long millis) {
        cancelKeepAlives.run();
        cancelKeepAlives = isOver ? () -> {} : open.liveness().limitSilence(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    final void retryAfter(long delayMillis, Runnable action) {
        cancelRetry = schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), action);
    }

    /** Cancels what was to happen at the deadline, the next retry and the parked query. */
    final void stopAsking() {
        cancelDeadline.run();
        cancelRetry.run();
        cancelQuery.run();
    }

    private Runnable schedule(long delayNanos, Runnable action) {
        return isOver ? () -> {} : engine.loop().schedule(delayNanos, action);
    }

    final long remainingNanos() {
        return Math.max(0, deadlineNanos - engine.runtime().nanoTime());
    }
}
