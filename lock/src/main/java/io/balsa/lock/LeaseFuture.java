package io.balsa.lock;

import io.balsa.raft.client.ApplicationThreads;
import io.balsa.raft.client.NotAppliedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of a grant, or a stage that depends on it. It delivers the grant only if some code will receive it.
 *
 * <p>A timeout or cancellation of a dependent stage does not reach its source, and the JDK then skips the stage's function. So the stages
 * form a tree here. A stage is given up if it is complete before the grant, or if all that waited for it has given up: calls of {@code get},
 * and its own stages. A stage that nothing has waited for yet is still wanted. So is one behind a function of the application if only
 * {@code get} has timed out, because that skips no function.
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
    private boolean hasTimedOut;
    /** Whether the grant passes a function of the application on its way to this stage. */
    private volatile boolean hasReceiver;
    /** What the application has in place of this stage, or null. */
    private LeaseFuture<?> standIn;

    /** What the stages of one tree share. Guarded by itself. */
    private static final class Request {
        final LeaseFuture<?> root;
        final Runnable hasWaited;
        volatile boolean isDelivered;
        /** Runs when the caller returns; may be null. */
        volatile Runnable parked;
        /** How long a grant is kept for the caller: not at all, until the caller has shown that it polls. */
        int graceSeconds;

        Request(LeaseFuture<?> root, Runnable hasWaited) {
            this.root = root;
            this.hasWaited = hasWaited;
        }
    }

    /** @param hasWaited runs on each thread that has waited for the result, because that thread then has the lease */
    LeaseFuture(Runnable hasWaited) {
        request = new Request(this, hasWaited);
    }

    private LeaseFuture(Request request) {
        this.request = request;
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
        synchronized (request) {
            skipAbandonedStages();
            request.isDelivered = super.isDone() || isWanted();
            graceSeconds = request.graceSeconds;
        }
        if (request.isDelivered) {
            deliver.run();
            return;
        }
        Runnable deliverLate = () -> {
            synchronized (request) {
                skipAbandonedStages();
                request.isDelivered = true;
            }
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

    private boolean isWanted() {
        if (super.isDone()) {
            return false;
        }
        if (waiters > 0 || (stages.isEmpty() && (hasReceiver || !hasTimedOut))) {
            return true;
        }
        for (LeaseFuture<?> stage : stages) {
            if (stage.isWanted()) {
                return true;
            }
        }
        // Other futures wait for this one, and what became of them is unknown.
        return getNumberOfDependents() > stages.size() + hooks;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        LeaseFuture<U> stage = new LeaseFuture<>(request);
        if (!request.isDelivered) {
            synchronized (request) {
                stage.hasReceiver = hasReceiver;
                stages.add(stage);
            }
            resume();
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

    /** Runs no code of the application, since only the complete copy depends on such a stage. */
    private void skipAbandonedStages() {
        for (LeaseFuture<?> stage : stages) {
            if (stage.standIn != null && stage.standIn.isComplete()) {
                stage.complete(null);
            }
        }
    }

    /** Like {@link #isDone}, without counting as a caller that polls. */
    boolean isComplete() {
        return super.isDone();
    }

    @Override
    public boolean isDone() {
        resume();
        return super.isDone();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        resume();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beginWait();
        try {
            return waited(super.get());
        } catch (InterruptedException e) {
            return giveUp(e);
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        beginWait();
        try {
            return waited(super.get(timeout, unit));
        } catch (InterruptedException e) {
            return giveUp(e);
        } catch (TimeoutException e) {
            return giveUp(e);
        }
    }

    @Override
    public T join() {
        beginWait();
        return waited(super.join());
    }

    private void beginWait() {
        synchronized (request) {
            waiters++;
            if (hasTimedOut) {
                request.graceSeconds = Math.max(1, request.graceSeconds);
            }
        }
        resume();
    }

    /** Throws the reason, unless the grant is being delivered to this caller right now. */
    private <E extends Exception> T giveUp(E reason) throws E {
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
        return waited(super.join());
    }

    private T waited(T value) {
        request.hasWaited.run();
        return value;
    }
}
