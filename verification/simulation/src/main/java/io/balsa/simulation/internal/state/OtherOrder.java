package io.balsa.simulation.internal.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Not for applications. Stands in for {@code Set.of} and {@code Map.of} in classes that {@code Reloading} has loaded, which is why it is public.
 * Each JVM chooses their iteration order at random, and this class reverses it. A method is named after the class and the method that it replaces.
 */
public final class OtherOrder {
    private OtherOrder() {}

    private static <E> Set<E> reversed(Set<E> set) {
        List<E> elements = new ArrayList<>(set);
        Collections.reverse(elements);
        return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }

    private static <K, V> Map<K, V> reversed(Map<K, V> map) {
        Map<K, V> entries = new LinkedHashMap<>();
        reversed(map.keySet()).forEach(key -> entries.put(key, map.get(key)));
        return Collections.unmodifiableMap(entries);
    }

    public static <E> Set<E> setCopyOf(Collection<E> elements) {
        return reversed(Set.copyOf(elements));
    }

    public static <E> Set<E> setOf(E[] elements) {
        return reversed(Set.of(elements));
    }

    public static <E> Set<E> setOf(E a, E b) {
        return reversed(Set.of(a, b));
    }

    public static <E> Set<E> setOf(E a, E b, E c) {
        return reversed(Set.of(a, b, c));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d) {
        return reversed(Set.of(a, b, c, d));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e) {
        return reversed(Set.of(a, b, c, d, e));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e, E f) {
        return reversed(Set.of(a, b, c, d, e, f));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e, E f, E g) {
        return reversed(Set.of(a, b, c, d, e, f, g));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e, E f, E g, E h) {
        return reversed(Set.of(a, b, c, d, e, f, g, h));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e, E f, E g, E h, E i) {
        return reversed(Set.of(a, b, c, d, e, f, g, h, i));
    }

    public static <E> Set<E> setOf(E a, E b, E c, E d, E e, E f, E g, E h, E i, E j) {
        return reversed(Set.of(a, b, c, d, e, f, g, h, i, j));
    }

    public static <K, V> Map<K, V> mapCopyOf(Map<K, V> map) {
        return reversed(Map.copyOf(map));
    }

    public static <K, V> Map<K, V> mapOfEntries(Map.Entry<K, V>[] entries) {
        return reversed(Map.ofEntries(entries));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d) {
        return reversed(Map.of(a, b, c, d));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d, K e, V f) {
        return reversed(Map.of(a, b, c, d, e, f));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d, K e, V f, K g, V h) {
        return reversed(Map.of(a, b, c, d, e, f, g, h));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j, k, l));
    }

    public static <K, V> Map<K, V> mapOf(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j, k, l, m, n));
    }

    public static <K, V> Map<K, V> mapOf(
            K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p));
    }

    public static <K, V> Map<K, V> mapOf(
            K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p, K q, V r) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r));
    }

    public static <K, V> Map<K, V> mapOf(
            K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p, K q, V r, K s, V t) {
        return reversed(Map.of(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t));
    }
}
