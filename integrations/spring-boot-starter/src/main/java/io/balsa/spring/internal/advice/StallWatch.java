package io.balsa.spring.internal.advice;

import java.util.function.UnaryOperator;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Notices a subscriber that has no demand left, and neither requests nor cancels. Some web servers leave a subscription like that when
 * their client disconnects. A subscriber that waits for a slow publisher, or is handling an element, is not stalled. Thread-safe.
 */
final class StallWatch<T> implements CoreSubscriber<T>, Subscription {
    /** The checks per timeout. Polling keeps timers off the path of each element. */
    static final int CHECKS = 4;

    private final CoreSubscriber<? super T> subscriber;
    private final UnaryOperator<Runnable> timer;
    private final Runnable onStall;
    private volatile Subscription upstream;

    // Guarded by this.
    private long demand;
    private int idleChecks;
    private boolean isDone;
    private Runnable cancelCheck = () -> {};

    /** @param timer runs a task after the timeout divided by {@link #CHECKS}, and returns what cancels it */
    StallWatch(CoreSubscriber<? super T> subscriber, UnaryOperator<Runnable> timer, Runnable onStall) {
        this.subscriber = subscriber;
        this.timer = timer;
        this.onStall = onStall;
    }

    @Override
    public Context currentContext() {
        return subscriber.currentContext();
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        upstream = subscription;
        synchronized (this) {
            cancelCheck = timer.apply(this::check);
        }
        subscriber.onSubscribe(this);
    }

    private void check() {
        synchronized (this) {
            if (isDone) {
                return;
            }
            idleChecks = demand > 0 ? 0 : idleChecks + 1;
            if (idleChecks <= CHECKS) {
                cancelCheck = timer.apply(this::check);
                return;
            }
        }
        onStall.run();
    }

    @Override
    public void request(long count) {
        synchronized (this) {
            demand = Operators.addCap(demand, Math.max(0, count));
            idleChecks = 0;
        }
        upstream.request(count);
    }

    @Override
    public void onNext(T element) {
        subscriber.onNext(element);
        synchronized (this) {
            demand--;
        }
    }

    @Override
    public void cancel() {
        stop();
        upstream.cancel();
    }

    @Override
    public void onError(Throwable failure) {
        stop();
        subscriber.onError(failure);
    }

    @Override
    public void onComplete() {
        stop();
        subscriber.onComplete();
    }

    private synchronized void stop() {
        isDone = true;
        cancelCheck.run();
    }
}
