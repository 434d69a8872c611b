package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes what a watch tells to a subscriber, as far as it has asked for it. Without demand the watch asks the cluster for nothing, so no
 * changes pile up here.
 */
public final class KeySubscription implements Flow.Subscription, KeyChangeListener {
    private final Flow.Subscriber<? super KeyChanges> subscriber;
    private final KeyChangesLoop watch;
    private volatile boolean isCancelled;
    private final AtomicLong demand = new AtomicLong();
    /** Completed by the next request. */
    private final AtomicReference<CompletableFuture<Void>> request = new AtomicReference<>(new CompletableFuture<>());

    private volatile IllegalArgumentException misuse;

    private KeySubscription(Engine engine, KeyRange range, Flow.Subscriber<? super KeyChanges> subscriber) {
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        this.watch = new KeyChangesLoop(engine, range, 0, this, this::room);
    }

    public static void begin(Engine engine, KeyRange range, Flow.Subscriber<? super KeyChanges> subscriber) {
        KeySubscription subscription = new KeySubscription(engine, range, subscriber);
        subscriber.onSubscribe(subscription);
        // Not before, since a subscriber gets one signal after the other.
        subscription.watch.begin();
        if (subscription.isCancelled) {
            subscription.watch.close();
        }
    }

    private CompletableFuture<Void> room() {
        // First, so that a request from now on completes it.
        CompletableFuture<Void> next = request.get();
        if (misuse != null) {
            return CompletableFuture.failedFuture(new InvalidRequestException(misuse.getMessage()));
        }
        return demand.get() > 0 ? KeyChangesLoop.HAS_ROOM : next;
    }

    @Override
    public void request(long count) {
        if (count > 0) {
            demand.updateAndGet(before -> before + count < 0 ? Long.MAX_VALUE : before + count);
        } else {
            misuse = new IllegalArgumentException("a subscriber must request at least 1 element, not " + count);
        }
        request.getAndSet(new CompletableFuture<>()).complete(null);
        if (count <= 0) {
            watch.askAnew();
        }
    }

    @Override
    public void cancel() {
        isCancelled = true;
        watch.close();
    }

    @Override
    public void onChanges(KeyChanges changes) {
        demand.decrementAndGet();
        try {
            subscriber.onNext(changes);
        } catch (RuntimeException | Error e) {
            // It gets no other signal.
            isCancelled = true;
            throw e;
        }
    }

    /** By the rules of {@link Flow}, a subscriber that throws has cancelled its subscription. */
    @Override
    public boolean resumesAfter(Throwable failure) {
        return false;
    }

    @Override
    public void onEnd(RequestException cause) {
        if (!isCancelled) {
            subscriber.onError(failure(cause));
        }
    }

    private Throwable failure(RequestException cause) {
        return misuse == null ? cause : misuse;
    }
}
