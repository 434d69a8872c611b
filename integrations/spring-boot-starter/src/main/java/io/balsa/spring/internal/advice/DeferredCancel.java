package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import java.util.Optional;
import java.util.function.Supplier;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Lets work go on after its subscriber has cancelled. A cancellation would not stop a blocking call or a commit in
 * flight, but would release the lock under it. Thread-safe.
 */
final class DeferredCancel<T> implements CoreSubscriber<T>, Subscription {
    private static final Log LOG = Log.of(DeferredCancel.class);

    private final CoreSubscriber<? super T> subscriber;
    private final String method;
    private final Supplier<Optional<Runnable>> deferral;
    private volatile Subscription upstream;

    /** Changes only under this object's monitor. */
    private volatile boolean isCancelled;

    // Guarded by this.
    private boolean isDone;
    private Runnable cancelTimer = () -> {};

    /**
     * @param deferral starts the timer that stops the work, and returns what cancels it; empty if the work must not go
     *     on
     */
    DeferredCancel(CoreSubscriber<? super T> subscriber, String method, Supplier<Optional<Runnable>> deferral) {
        this.subscriber = subscriber;
        this.method = method;
        this.deferral = deferral;
    }

    @Override
    public Context currentContext() {
        return subscriber.currentContext();
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        upstream = subscription;
        subscriber.onSubscribe(this);
    }

    @Override
    public void request(long count) {
        upstream.request(count);
    }

    @Override
    public void cancel() {
        Optional<Runnable> timer;
        synchronized (this) {
            if (isCancelled || isDone) {
                return;
            }
            isCancelled = true;
            timer = deferral.get();
            timer.ifPresent(started -> cancelTimer = started);
        }
        if (timer.isPresent()) {
            upstream.request(Long.MAX_VALUE);
        } else {
            upstream.cancel();
        }
    }

    @Override
    public void onNext(T value) {
        if (isCancelled) {
            Operators.onDiscard(value, currentContext());
        } else {
            subscriber.onNext(value);
        }
    }

    @Override
    public void onError(Throwable failure) {
        if (finish()) {
            subscriber.onError(failure);
        } else {
            LOG.warn("{} did not complete after its subscriber had cancelled", method, failure);
        }
    }

    @Override
    public void onComplete() {
        if (finish()) {
            subscriber.onComplete();
        }
    }

    /** Returns whether the subscriber still wants the outcome. */
    private synchronized boolean finish() {
        isDone = true;
        cancelTimer.run();
        return !isCancelled;
    }
}
