package io.balsa.discovery;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import java.util.concurrent.Flow;
import java.util.function.Function;

/** Connects a reactive subscriber to a {@link Receiver}, by the rules of {@link Flow}. */
final class UpdateSubscription implements Flow.Subscription, UpdateListener {
    private final Flow.Subscriber<? super ServiceUpdate> subscriber;
    // Guarded by this. The receiver is null until it is connected.
    private Receiver receiver;
    private long earlyDemand;
    private volatile boolean isCancelled;
    /** {@link Flow} requires this type of exception. */
    private volatile IllegalArgumentException misuse;

    private UpdateSubscription(Flow.Subscriber<? super ServiceUpdate> subscriber) {
        this.subscriber = subscriber;
    }

    /** @param receive creates a receiver without demand */
    static void begin(Flow.Subscriber<? super ServiceUpdate> subscriber, Function<UpdateListener, Receiver> receive) {
        UpdateSubscription subscription = new UpdateSubscription(subscriber);
        // {@link Flow} requires this call first. Requests of the subscriber are stored until the receiver exists.
        subscriber.onSubscribe(subscription);
        try {
            subscription.connect(receive.apply(subscription));
        } catch (RuntimeException refused) {
            subscriber.onError(refused);
        }
    }

    private void connect(Receiver connected) {
        long early;
        synchronized (this) {
            receiver = connected;
            early = earlyDemand;
        }
        if (isCancelled) {
            connected.close();
        } else if (misuse != null) {
            connected.fail(new NotAppliedException(misuse.getMessage()));
        } else if (early > 0) {
            connected.request(early);
        }
    }

    @Override
    public void request(long n) {
        if (n <= 0) {
            misuse = new IllegalArgumentException("a subscriber must request at least 1 update, not " + n);
        }
        Receiver connected;
        synchronized (this) {
            connected = receiver;
            if (connected == null && n > 0) {
                earlyDemand = earlyDemand > Receiver.UNLIMITED - n ? Receiver.UNLIMITED : earlyDemand + n;
            }
        }
        if (connected != null && n <= 0) {
            connected.fail(new NotAppliedException(misuse.getMessage()));
        } else if (connected != null) {
            connected.request(n);
        }
    }

    @Override
    public void cancel() {
        isCancelled = true;
        Receiver connected;
        synchronized (this) {
            connected = receiver;
        }
        if (connected != null) {
            connected.close();
        }
    }

    @Override
    public void onUpdate(ServiceUpdate update) {
        subscriber.onNext(update);
    }

    /** By the rules of {@link Flow}, a subscriber that throws has cancelled its subscription. */
    @Override
    public boolean resumesAfter(Throwable failure) {
        return false;
    }

    @Override
    public void onEnd(RequestException cause) {
        subscriber.onError(misuse == null ? cause : misuse);
    }
}
