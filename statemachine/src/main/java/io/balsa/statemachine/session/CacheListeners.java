package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.RedeliveringListener;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/** The listeners of a {@link KeyValueCache} and of its values. They run one at a time, also for a redelivery. */
final class CacheListeners {
    private final Queue<Of<?>> subjects = new ConcurrentLinkedQueue<>();

    /** It is fair, so that a change waits for one retry, and not for those of all failed names. */
    private final Lock turn = new ReentrantLock(true);

    private volatile boolean isClosed;

    /** An application's listener with its retries. */
    private record Subscriber<T>(Consumer<T> listener, Runnable stopRetries) {}

    /** The listeners of one value, or of the whole cache. */
    final class Of<T> {
        private final Function<Consumer<? super T>, Subscriber<T>> withRetries;
        private final List<Subscriber<T>> subscribers = new CopyOnWriteArrayList<>();

        private Of(Function<Consumer<? super T>, Subscriber<T>> withRetries) {
            this.withRetries = withRetries;
        }

        Registration add(Consumer<? super T> listener) {
            Subscriber<T> added = withRetries.apply(listener);
            subscribers.add(added);
            return () -> {
                subscribers.remove(added);
                added.stopRetries().run();
            };
        }

        void call(T state) {
            inTurn(() -> subscribers.forEach(subscriber -> subscriber.listener().accept(state)));
        }
    }

    /** Listeners that get the current value again after they have thrown. */
    <T> Of<T> ofValue(String subject) {
        return register(listener -> {
            RedeliveringListener<T> retrying = new RedeliveringListener<>(subject, listener, this::redeliver);
            return new Subscriber<>(retrying, retrying::close);
        });
    }

    /** Listeners that get each name again on which they have thrown. */
    Of<Set<String>> ofNames(String subject) {
        return register(listener -> {
            ChangedNamesListener retrying =
                    new ChangedNamesListener(subject, listener, ApplicationThreads.shared(), this::redeliver);
            return new Subscriber<>(retrying, retrying::close);
        });
    }

    private <T> Of<T> register(Function<Consumer<? super T>, Subscriber<T>> withRetries) {
        Of<T> added = new Of<>(withRetries);
        subjects.add(added);
        return added;
    }

    private void redeliver(Runnable delivery) {
        inTurn(() -> {
            if (!isClosed) {
                delivery.run();
            }
        });
    }

    private void inTurn(Runnable delivery) {
        turn.lock();
        try {
            delivery.run();
        } finally {
            turn.unlock();
        }
    }

    /** Repeats no call from now on. It does not wait for a listener. */
    void close() {
        isClosed = true;
        for (Of<?> subject : subjects) {
            subject.subscribers.forEach(subscriber -> subscriber.stopRetries().run());
        }
    }
}
