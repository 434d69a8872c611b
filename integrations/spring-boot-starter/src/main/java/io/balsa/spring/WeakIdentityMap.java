package io.balsa.spring;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Attaches values to objects without keeping those alive. Thread-safe, if each key is written by one thread at a time. */
final class WeakIdentityMap<K, V> {
    private final Map<Identity, V> values = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object key, ReferenceQueue<Object> queue) {
            super(key, queue);
            hash = System.identityHashCode(key);
        }

        @Override
        public boolean equals(Object other) {
            return this == other || (other instanceof Identity identity && !refersTo(null) && identity.refersTo(get()));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    V get(K key) {
        return values.get(new Identity(key, null));
    }

    V getOrCreate(K key, Supplier<V> factory) {
        V value = get(key);
        if (value == null) {
            value = factory.get();
            put(key, value);
        }
        return value;
    }

    void put(K key, V value) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            values.remove((Identity) gone);
        }
        values.put(new Identity(key, collected), value);
    }

    V remove(K key) {
        return values.remove(new Identity(key, null));
    }

    void removeIf(Predicate<V> condition) {
        values.values().removeIf(condition);
    }
}
