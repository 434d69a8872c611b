package io.balsa.statemachine.session;

import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private final List<Consumer<? super T>> listeners = new CopyOnWriteArrayList<>();
    private volatile T present;

    CachedValue(String key, ValueType<T> type, T fallback) {
        this.key = key;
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
     * Calls a listener with each new value, on the thread of the cache. Later changes wait for it. It is not called with the present value.
     */
    public Registration onChange(Consumer<? super T> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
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
        return () -> listeners.forEach(listener -> KeyValueCache.call(key, listener, next));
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
