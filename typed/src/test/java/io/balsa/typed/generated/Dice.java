package io.balsa.typed.generated;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/** The seeded choices of one step of a generated state. */
public final class Dice {
    private static final int NO_DEVIATION = -1;

    private final SplittableRandom random;
    private final SplittableRandom insertionOrder;
    private final int deviation;

    /** The objects that this step has made, by their types. */
    private final Map<String, List<Object>> made = new HashMap<>();

    private int values;

    Dice(long seed) {
        this(seed, seed, NO_DEVIATION);
    }

    private Dice(long seed, long orderSeed, int deviation) {
        this.random = new SplittableRandom(seed);
        this.insertionOrder = new SplittableRandom(orderSeed);
        this.deviation = deviation;
    }

    /** Dice that make the same choices, but fill hash collections in another order. */
    static Dice reordered(long seed) {
        return new Dice(seed, ~seed, NO_DEVIATION);
    }

    /** Dice that make the same choices, except for the value with this number. */
    static Dice deviating(long seed, int value) {
        return new Dice(seed, seed, value);
    }

    /** How many values were drawn. The order of a sequence counts as one. */
    int values() {
        return values;
    }

    private boolean deviates() {
        return values++ == deviation;
    }

    /** A value that no other call returns. */
    public long id() {
        return random.nextLong() + (deviates() ? 1 : 0);
    }

    /** A value of an enum, or of one of the {@link Scalars}. */
    public <T> T value(Class<T> type) {
        List<?> all = type.isEnum() ? List.of(type.getEnumConstants()) : Scalars.of(type);
        return type.cast(all.get(Math.floorMod(id(), all.size())));
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    public boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    /** Offers an object to later calls of {@link #earlier}, and returns it. */
    public <T> T offer(String type, T object) {
        made.computeIfAbsent(type, _ -> new ArrayList<>()).add(object);
        return object;
    }

    /** An object of a type that this step has made, or null. It may be unfinished, which gives a cycle. */
    public Object earlier(String type) {
        List<Object> all = made.getOrDefault(type, List.of());
        return all.isEmpty() ? null : all.get(below(all.size()));
    }

    /** Whether to use an {@link #earlier} object instead of a new one. */
    public boolean shares(String type) {
        return made.containsKey(type) && oneIn(3);
    }

    public <E> void addAll(Collection<E> target, List<E> elements) {
        boolean isHashed = target.getClass() == HashSet.class;
        List<E> ordered = new ArrayList<>(isHashed ? new LinkedHashSet<>(elements) : elements);
        arrange(ordered, isHashed, target instanceof SequencedCollection);
        target.addAll(ordered);
    }

    public <K, V> void putAll(Map<K, V> target, List<K> keys, List<V> values) {
        Map<K, V> entries = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            entries.put(keys.get(i), values.get(i));
        }
        List<K> ordered = new ArrayList<>(entries.keySet());
        boolean isHashed = target.getClass() == HashMap.class || target instanceof ConcurrentHashMap;
        arrange(ordered, isHashed, target instanceof SequencedMap);
        ordered.forEach(key -> target.put(key, entries.get(key)));
    }

    /** Only comparable keys are reversed. Others may have equal content, and then differ only in what shares them. */
    private void arrange(List<?> keys, boolean isHashed, boolean isSequenced) {
        if (isHashed) {
            Collections.shuffle(keys, insertionOrder);
        } else if (isSequenced && keys.stream().allMatch(Comparable.class::isInstance) && deviates()) {
            Collections.reverse(keys);
        }
    }
}
