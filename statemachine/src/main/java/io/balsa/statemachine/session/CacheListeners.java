package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.RedeliveringListener;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/** The listeners of a {@link KeyValueCache} and of its values. They run one at a time, also for a redelivery. */
final class CacheListeners {
    private final Queue<Of<?>> subjects = new ConcurrentLinkedQueue<>();
    private final Object turn = new Object();
    private volatile boolean isClosed;

    /** The listeners of one value, or of the whole cache. */
    final class Of<T> {
        private final String subject;
        private final BinaryOperator<T> merge;
        private final List<RedeliveringListener<T>> listeners = new CopyOnWriteArrayList<>();

        private Of(String subject, BinaryOperator<T> merge) {
            this.subject = subject;
            this.merge = merge;
        }

        Registration add(Consumer<? super T> listener) {
            RedeliveringListener<T> added =
                    new RedeliveringListener<>(subject, listener, CacheListeners.this::redeliver, merge);
            listeners.add(added);
            return () -> {
                listeners.remove(added);
                added.close();
            };
        }

        void call(T state) {
            synchronized (turn) {
                listeners.forEach(listener -> listener.accept(state));
            }
        }
    }

    /** @param merge adds what a listener has missed to a later state */
    <T> Of<T> of(String subject, BinaryOperator<T> merge) {
        Of<T> added = new Of<>(subject, merge);
        subjects.add(added);
        return added;
    }

    private void redeliver(Runnable delivery) {
        synchronized (turn) {
            if (!isClosed) {
                delivery.run();
            }
        }
    }

    /** Repeats no call from now on. It does not wait for a listener. */
    void close() {
        isClosed = true;
        subjects.forEach(subject -> subject.listeners.forEach(RedeliveringListener::close));
    }
}
