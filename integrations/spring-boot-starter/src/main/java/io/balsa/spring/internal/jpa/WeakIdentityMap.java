package io.balsa.spring.internal.jpa;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Attaches values to objects without keeping those alive. Thread-safe, if each key is written by one thread at a time.
 *
 * <p>Each loaded entity gets an entry. A reference queue, and references that are scattered over a large table, would cost the garbage collector
 * more than the query costs. So entries are appended to a list, the table holds their positions, and both are rebuilt after a garbage collection.
 * An entry may also have numbers, which lie in a shared array, where the collector need not copy them.
 */
final class WeakIdentityMap<K, V> {
    private static final int STRIPES = 16;
    private static final int MIN_BUCKETS = 16;

    private final List<Stripe<V>> stripes =
            Stream.generate(Stripe<V>::new).limit(STRIPES).toList();

    private static final class Slot<V> extends WeakReference<Object> {
        final int hash;
        int next;
        int offset;
        int length;
        final V value;

        Slot(Object key, V value) {
            super(key);
            this.hash = hash(key);
            this.value = value;
        }
    }

    private static final class Stripe<V> {
        private List<Slot<V>> slots = new ArrayList<>();
        /** Positions start at 1, so 0 ends a chain. */
        private int[] buckets = new int[MIN_BUCKETS];

        private long[] numbers = {};
        private int used;
        private int survivors;
        private WeakReference<Object> untilCollection = new WeakReference<>(null);

        synchronized V get(Object key) {
            Slot<V> slot = find(key);
            return slot == null ? null : slot.value;
        }

        synchronized long[] numbersOf(Object key) {
            Slot<V> slot = find(key);
            return slot == null ? new long[0] : Arrays.copyOfRange(numbers, slot.offset, slot.offset + slot.length);
        }

        synchronized void put(Object key, V value, long[] added) {
            Slot<V> replaced = find(key);
            if (replaced != null) {
                replaced.clear();
            }
            // Long-lived entries must not be visited after each collection.
            if (slots.size() > buckets.length / 2
                    || (untilCollection.refersTo(null) && slots.size() >= survivors + survivors / 8)) {
                removeIf(unused -> false);
            }
            if (used + added.length > numbers.length) {
                numbers = Arrays.copyOf(numbers, used + used / 2 + added.length);
            }
            Slot<V> slot = new Slot<>(key, value);
            slot.length = added.length;
            append(slot, added);
        }

        synchronized void removeIf(Predicate<V> condition) {
            List<Slot<V>> former = slots;
            buckets = new int[Math.max(MIN_BUCKETS, 4 * Integer.highestOneBit(former.size()))];
            slots = new ArrayList<>();
            untilCollection = new WeakReference<>(new Object());
            if (used < numbers.length / 4) {
                numbers = Arrays.copyOf(numbers, used);
            }
            used = 0;
            for (Slot<V> slot : former) {
                if (!slot.refersTo(null) && !condition.test(slot.value)) {
                    append(slot, numbers);
                }
            }
            survivors = slots.size();
            // It may be in the old generation, from where it would keep young entries alive.
            former.clear();
        }

        private Slot<V> find(Object key) {
            for (int at = buckets[hash(key) & (buckets.length - 1)]; at != 0; at = slots.get(at - 1).next) {
                if (slots.get(at - 1).refersTo(key)) {
                    return slots.get(at - 1);
                }
            }
            return null;
        }

        private void append(Slot<V> slot, long[] source) {
            System.arraycopy(source, slot.offset, numbers, used, slot.length);
            slot.offset = used;
            used += slot.length;
            int bucket = slot.hash & (buckets.length - 1);
            slots.add(slot);
            slot.next = buckets[bucket];
            buckets[bucket] = slots.size();
        }
    }

    private static int hash(Object key) {
        return System.identityHashCode(key) / STRIPES;
    }

    private Stripe<V> stripe(K key) {
        return stripes.get(System.identityHashCode(key) & (STRIPES - 1));
    }

    V get(K key) {
        // A cleared reference would match null.
        return key == null ? null : stripe(key).get(key);
    }

    V getOrCreate(K key, Supplier<V> factory) {
        V value = get(key);
        if (value == null) {
            value = factory.get();
            put(key, value);
        }
        return value;
    }

    long[] numbersOf(K key) {
        return stripe(key).numbersOf(key);
    }

    void put(K key, V value, long... numbers) {
        stripe(key).put(key, value, numbers);
    }

    void removeIf(Predicate<V> condition) {
        stripes.forEach(stripe -> stripe.removeIf(condition));
    }
}
