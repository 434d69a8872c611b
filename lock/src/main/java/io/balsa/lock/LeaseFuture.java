package io.balsa.lock;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.ApplicationThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The future of a grant, or a stage that depends on it. It delivers the grant only if some code will receive it.
 *
 * <p>The JDK skips a function only if that function's own stage is already complete. So the grant is wanted if it would reach an incomplete
 * stage that has a function, whatever became of later stages. Stages that only pass it on, such as {@code copy} and {@code exceptionally},
 * form a tree with this future. They want it if a thread or an unknown future waits for them, or if nothing has used them yet.
 *
 * <p>A grant that is not wanted is released. That caller may only be polling, so the future stays incomplete for a while, and requests the
 * lock again if the caller returns. Thread-safe.
 */
final class LeaseFuture<T> extends DerivingFuture<T> {
    /** How long a caller may return after its grant was released. */
    private static final int MAX_ABSENCE_SECONDS = 60;

    private final Request request;

    // Guarded by the request.
    private final List<LeaseFuture<?>> stages = new ArrayList<>(0);
    private int hooks;
    private int waiters;
    private volatile boolean hasTimedOut;
    /** Whether the grant passes a function of the application on its way to this stage. */
    private volatile boolean hasReceiver;
    /** What the application has in place of this stage, or null. */
    private LeaseFuture<?> standIn;

    /** What the stages of one tree share. Guarded by itself. */
    private static final class Request {
        final LeaseFuture<?> root;
        final boolean lastsUntilCancelled;
        volatile boolean isDelivered;
        /** Runs when the caller returns; may be null. */
        volatile Runnable parked;
        /** How long a grant is kept for the caller: not at all, until the caller has shown that it polls. */
        int graceSeconds;

        Request(LeaseFuture<?> root, boolean lastsUntilCancelled) {
            this.root = root;
            this.lastsUntilCancelled = lastsUntilCancelled;
        }
    }

    LeaseFuture() {
        this(false);
    }

    private LeaseFuture(boolean lastsUntilCancelled) {
        request = new Request(this, lastsUntilCancelled);
    }

    private LeaseFuture(Request request) {
        this.request = request;
    }

    /** A future whose grant is still wanted after a {@code get} has timed out or was interrupted. */
    static <T> LeaseFuture<T> untilCancelled() {
        return new LeaseFuture<>(true);
    }

    /** Runs an action on completion, without counting as a receiver of the grant. */
    @SuppressWarnings("CollectionUndefinedEquality")
    void onDone(Runnable action) {
        CompletableFuture<T> hook = afterCompletion(action);
        synchronized (request) {
            stages.remove(hook);
            hooks++;
        }
    }

    /**
     * Decides what becomes of a grant: either {@code deliver} or {@code release} runs.
     *
     * @param deliver completes this future
     * @param again requests the lock again after its release; must not throw
     */
    void offer(String key, Runnable deliver, Runnable release, Runnable again) {
        int graceSeconds;
        List<LeaseFuture<?>> abandoned;
        synchronized (request) {
            // In this order, so that the stage for which the grant is delivered is never skipped.
            abandoned = abandonedStages();
            request.isDelivered = super.isDone() || isWanted();
            graceSeconds = request.graceSeconds;
        }
        skip(abandoned);
        if (request.isDelivered) {
            deliver.run();
            return;
        }
        Runnable deliverLate = () -> {
            skip(abandonedStages());
            request.isDelivered = true;
            deliver.run();
        };
        Runnable retry = () -> {
            synchronized (request) {
                request.graceSeconds = 2 * graceSeconds + 1;
            }
            again.run();
        };
        park(deliverLate, graceSeconds, () -> {
            release.run();
            park(
                    retry,
                    MAX_ABSENCE_SECONDS,
                    () -> completeExceptionally(
                            new NotAppliedException(
                                    "lock '" + key
                                            + "' was granted after its caller had stopped waiting, and was released; acquire it again")));
        });
    }

    private void park(Runnable onReturn, int seconds, Runnable otherwise) {
        request.parked = onReturn;
        check(onReturn, seconds, otherwise);
    }

    /** Checks once per second, since {@code allOf} and {@code anyOf} begin to wait without calling this future. */
    private void check(Runnable onReturn, int secondsLeft, Runnable otherwise) {
        Runnable next;
        synchronized (request) {
            if (request.parked != onReturn) {
                return;
            }
            boolean isWanted = isWanted();
            if (!isWanted && secondsLeft > 0 && !super.isDone()) {
                ApplicationThreads.schedule(Duration.ofSeconds(1), () -> check(onReturn, secondsLeft - 1, otherwise));
                return;
            }
            request.parked = null;
            next = isWanted ? onReturn : otherwise;
        }
        next.run();
    }

    /** The application shows interest in this stage. */
    private void resume() {
        if (request.parked == null || super.isDone()) {
            return;
        }
        Runnable parked = null;
        synchronized (request) {
            // Counts as a waiter for a moment. That has no effect below a stage that is complete.
            waiters++;
            if (request.root.isWanted()) {
                parked = request.parked;
                request.parked = null;
            }
            waiters--;
        }
        if (parked != null) {
            parked.run();
        }
    }

    /** Does not recurse, since a chain may be deeper than a thread's stack. */
    private boolean isWanted() {
        Deque<LeaseFuture<?>> reached = new ArrayDeque<>(2);
        for (LeaseFuture<?> stage = this; stage != null; stage = reached.poll()) {
            if (stage.isComplete() || stage.isAbandoned()) {
                continue;
            }
            if (stage.hasReceiver || stage.hasReader()) {
                return true;
            }
            reached.addAll(stage.stages);
        }
        return false;
    }

    /** Whether anything but its own stages may read this stage. Further dependents are other futures, whose fate is unknown. */
    private boolean hasReader() {
        return waiters > 0
                || (stages.isEmpty() && (!hasTimedOut || request.lastsUntilCancelled))
                || getNumberOfDependents() > stages.size() + hooks;
    }

    private boolean isAbandoned() {
        return standIn != null && standIn.isComplete();
    }

    @Override
    public <U> LeaseFuture<U> newIncompleteFuture() {
        LeaseFuture<U> stage = new LeaseFuture<>(request);
        stage.hasReceiver = hasReceiver;
        if (!hasReceiver && !super.isDone()) {
            synchronized (request) {
                stages.add(stage);
            }
            resume();
        }
        return stage;
    }

    /** Gets no stand-in: the other future may complete long after a timeout, which must then skip the function. */
    @Override
    <U> CompletableFuture<U> combined(CompletableFuture<U> stage) {
        if (stage instanceof LeaseFuture<U> receiver) {
            receiver.hasReceiver = true;
        }
        return stage;
    }

    /** The application gets a copy, so a timeout just after the delivery can't make the JDK skip the function that receives the lease. */
    @Override
    <U> CompletableFuture<U> derived(CompletableFuture<U> stage) {
        if (!(stage instanceof LeaseFuture<U> receiver)) {
            return stage;
        }
        receiver.hasReceiver = true;
        if (request.root != this || receiver.isComplete()) {
            return stage;
        }
        CompletableFuture<U> copy = receiver.copy();
        synchronized (request) {
            receiver.standIn = (LeaseFuture<?>) copy;
        }
        return copy;
    }

    /** The stages whose functions the JDK would skip, however this future completes. None once the grant is on its way to them. */
    private List<LeaseFuture<?>> abandonedStages() {
        if (request.root != this || request.isDelivered) {
            return List.of();
        }
        synchronized (request) {
            List<LeaseFuture<?>> abandoned = new ArrayList<>(stages);
            abandoned.removeIf(stage -> !stage.isAbandoned());
            return abandoned;
        }
    }

    /** Call it without the request's monitor: it may help to run the continuations of a stand-in. */
    private static void skip(List<LeaseFuture<?>> abandoned) {
        abandoned.forEach(stage -> stage.complete(null));
    }

    @Override
    public boolean complete(T value) {
        skip(abandonedStages());
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        skip(abandonedStages());
        return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        skip(abandonedStages());
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public void obtrudeValue(T value) {
        skip(abandonedStages());
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        skip(abandonedStages());
        super.obtrudeException(failure);
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        skip(abandonedStages());
        return super.completeAsync(supplier, executor);
    }

    /** Like {@link #isDone}, without counting as a caller that polls. */
    boolean isComplete() {
        return super.isDone();
    }

    @Override
    public boolean isDone() {
        polled();
        return super.isDone();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        polled();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beginWait();
        try {
            return super.get();
        } catch (InterruptedException e) {
            return giveUp(e);
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beginWait();
        try {
            return super.get(timeout, unit);
        } catch (InterruptedException e) {
            return giveUp(e);
        } catch (TimeoutException e) {
            return giveUp(e);
        }
    }

    @Override
    public T join() {
        beginWait();
        return super.join();
    }

    private void beginWait() {
        synchronized (request) {
            waiters++;
        }
        polled();
    }

    /** A caller that returns after a timeout keeps its place in the queue, if it polls again within the grace period. */
    private void polled() {
        if (hasTimedOut) {
            synchronized (request) {
                request.graceSeconds = Math.max(1, request.graceSeconds);
            }
        }
        resume();
    }

    /** Throws the reason, unless the grant is being delivered to this caller right now. */
    private <E extends Exception> T giveUp(E reason) throws E, InterruptedException, ExecutionException {
        synchronized (request) {
            waiters--;
            hasTimedOut = true;
            if (!request.isDelivered || request.root != this) {
                throw reason;
            }
        }
        if (reason instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        try {
            return super.join();
        } catch (CompletionException failedMeanwhile) {
            // Throws the failure in the form that callers of get expect.
            return super.get();
        }
    }
}
