package io.balsa.statemachine.session;

import io.balsa.raft.internal.base.logging.Log;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One value of a {@link KeyValueCache}, ready to use. {@link #get} reads a field, so it takes nanoseconds. Thread-safe.
 *
 * @param <T> its type
 */
public final class CachedValue<T> implements Supplier<T> {
    private static final Log LOG = Log.of(CachedValue.class);

    private final String key;
    private final ValueType<T> type;
    private final T fallback;
    private final CacheListeners.Of<T> listeners;
    private volatile T present;

    CachedValue(String key, ValueType<T> type, T fallback, CacheListeners all) {
        this.key = key;
        this.listeners = all.ofValue("the value of '" + key + "'");
        this.type = type;
        this.fallback = fallback;
        this.present = fallback;
    }

    /**
     * The value of the key. If the key has no value, the fallback. If the present value can't be read as this type, the last one that could.
     */
    @Override
    public T get() {
        return present;
    }

    /**
     * Calls a listener with each new value, but not with the current one. The listeners of a cache run one at a time,
     * and later changes wait for them. One that throws gets the current value again, after 100 ms to 10 s.
     */
    public Registration onChange(Consumer<? super T> listener) {
        return listeners.add(listener);
    }

    /**
     * Takes what the key has now.
     *
     * @param value null if the key has no value
     * @return calls the listeners
     */
    Runnable update(KeyValue value) {
        T next = value == null ? fallback : parsed(value);
        if (next.equals(present)) {
            return () -> {};
        }
        present = next;
        return () -> listeners.call(next);
    }

    /** A value may be secret, and the message of a parser may have it. So the warning has neither. */
    private T parsed(KeyValue value) {
        String reason;
        try {
            T read = type.parser().apply(UnicodeText.decode("the value", value.value()));
            if (read != null) {
                return read;
            }
            reason = "its parser returned null";
        } catch (RuntimeException | Error e) {
            reason = "it must be " + type.expected() + " (" + e.getClass().getSimpleName() + ")";
        }
        LOG.warn("the new value of '{}' can't be read, so the last good one stays in use: {}", key, reason);
        return present;
    }
}
