package io.balsa.typed.internal.collections;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;

/** The comparators that a snapshot can name, since they are constants of the JDK. */
public final class JdkComparators {
    /** A position in this list is a number in snapshots, and never changes. Null is the natural order. */
    private static final List<Comparator<?>> ALL = Arrays.asList(
            null,
            Comparator.naturalOrder(),
            Collections.reverseOrder(),
            String.CASE_INSENSITIVE_ORDER,
            String.CASE_INSENSITIVE_ORDER.reversed());

    private JdkComparators() {}

    /** The comparator of a collection; null for the natural order, or none. */
    @SuppressWarnings("unchecked") // It gets only the keys of that collection.
    public static Comparator<Object> of(Object collection) {
        return (Comparator<Object>)
                switch (collection) {
                    case SortedMap<?, ?> map -> map.comparator();
                    case SortedSet<?> set -> set.comparator();
                    case PriorityQueue<?> queue -> queue.comparator();
                    default -> null;
                };
    }

    /** Like {@link #of}, but never null. */
    @SuppressWarnings("unchecked") // Keys that have no natural order fail here as they do in the collection.
    public static Comparator<Object> effectiveOf(Object collection) {
        Comparator<Object> own = of(collection);
        return own != null ? own : (Comparator<Object>) (Comparator<?>) Comparator.naturalOrder();
    }

    public static boolean isNatural(Object collection) {
        return effectiveOf(collection).equals(Comparator.naturalOrder());
    }

    /** Whether the comparator of a collection is the application's, and so may depend on other fields. */
    public static boolean isOwn(Object collection) {
        return numberOf(collection) < 0;
    }

    /** Negative for a comparator of the application. */
    public static int numberOf(Object collection) {
        return ALL.indexOf(of(collection));
    }

    public static Comparator<?> ofNumber(int number) {
        return ALL.get(number);
    }
}
