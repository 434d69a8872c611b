package io.balsa.raft.internal.client;

import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * Calls an application's listener of a current state. If that throws, it gets the state again after a backoff, unless
 * it has accepted a later one by then. The owner makes one call at a time; any thread may close it.
 *
 * @param <T> the state
 */
public final class RedeliveringListener<T> implements Consumer<T> {
    private final Consumer<? super T> listener;
    private final BinaryOperator<T> merge;
    private final Redelivery redelivery;

    /** What the listener threw on, or null. Only the owner's calls use it. */
    private T missed;

    private volatile boolean isClosed;

    /**
     * @param subject what the listener follows, for the log
     * @param inTurn runs a task between the owner's calls
     */
    public RedeliveringListener(String subject, Consumer<? super T> listener, Consumer<Runnable> inTurn) {
        this(subject, listener, inTurn, (earlier, later) -> later);
    }

    /** @param merge adds what the listener has missed to a later state, which would not include it otherwise */
    public RedeliveringListener(
            String subject, Consumer<? super T> listener, Consumer<Runnable> inTurn, BinaryOperator<T> merge) {
        this.listener = listener;
        this.merge = merge;
        this.redelivery = new Redelivery(subject, () -> inTurn.accept(this::redeliver));
    }

    @Override
    public void accept(T state) {
        deliver(missed == null ? state : merge.apply(missed, state));
    }

    private void redeliver() {
        if (missed != null && !isClosed) {
            deliver(missed);
        }
    }

    private void deliver(T state) {
        missed = null;
        try {
            listener.accept(state);
        } catch (Throwable failure) {
            // Kotlin throws checked exceptions undeclared, and a failed assertion is an error.
            missed = state;
            redelivery.failed(failure);
        }
    }

    /** Repeats no state from now on. */
    public void close() {
        isClosed = true;
        redelivery.close();
    }
}
