package io.balsa.typed.internal.codec;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;

/** Decides whether a snapshot can bring a collection or map back exactly, and as which kind. */
final class CollectionChecks {
    private CollectionChecks() {}

    /** For an object that a restore creates. */
    static CollectionKind ofCreated(Object value) {
        CollectionKind kind = CollectionKind.of(value);
        if (kind == null) {
            throw new UnfitValueException("it holds a " + value.getClass().getName()
                    + ", which is a view or an unknown collection; store a copy, such as an ArrayList or a TreeMap");
        }
        requireNaturalOrder(value);
        if (value instanceof LinkedHashMap<?, ?> map && isInAccessOrder(map)) {
            throw new UnfitValueException("only the map of a final field can keep its access order");
        }
        return kind;
    }

    static void requireNaturalOrder(Object value) {
        if (comparatorOf(value) != null) {
            throw new UnfitValueException("only the collection of a final field can keep its comparator");
        }
    }

    /** For the object of a final field, which the constructor makes with its comparator or eviction. */
    static CollectionKind ofRefilled(Object value, Object initial) {
        Class<?> type = value.getClass();
        for (; !TypeWalk.isOfJdk(type); type = type.getSuperclass()) {
            if (Arrays.stream(type.getDeclaredFields()).anyMatch(TypeWalk::isStored)) {
                throw new UnfitValueException("its class " + type.getName() + " has fields beside its content");
            }
        }
        CollectionKind kind = CollectionKind.ofClass(type);
        if (kind == null || kind.isImmutable()) {
            throw new UnfitValueException("a restore can't refill a "
                    + value.getClass().getName() + "; make a constant static, and let a method return a view");
        }
        if (value.getClass() != initial.getClass() || classOf(comparatorOf(value)) != classOf(comparatorOf(initial))) {
            throw new UnfitValueException("the constructor without parameters makes another class or order");
        }
        if (value instanceof LinkedHashMap<?, ?> map && !map.isEmpty() && wouldEvict(map.firstEntry(), map)) {
            throw new UnfitValueException("a restore would evict its eldest entry; remove the entries that are due");
        }
        return kind;
    }

    /** A put evicts only one entry, so a map may hold more than a refill would leave in it. */
    private static boolean wouldEvict(Map.Entry<?, ?> eldest, Map<?, ?> map) {
        for (Class<?> type = map.getClass(); !TypeWalk.isOfJdk(type); type = type.getSuperclass()) {
            try {
                Method hook = type.getDeclaredMethod("removeEldestEntry", Map.Entry.class);
                return hook.trySetAccessible() && (boolean) hook.invoke(map, eldest);
            } catch (NoSuchMethodException _) {
                // A superclass may have it.
            } catch (ReflectiveOperationException e) {
                throw new UnfitValueException("its removeEldestEntry throws " + e.getCause(), e, false);
            }
        }
        return false;
    }

    /** For a final field of a class with several constructors, each of which may set its collection up differently. */
    static void requireSameSetup(Object value, Object initial) {
        boolean isSame =
                value.getClass() == initial.getClass() && Objects.equals(comparatorOf(value), comparatorOf(initial));
        if (!TypeWalk.isOfJdk(value.getClass())) {
            isSame &= !hasCapturedVariables(value.getClass());
        } else if (isSame && value instanceof LinkedHashMap<?, ?> map) {
            isSame = isInAccessOrder(map) == isInAccessOrder((LinkedHashMap<?, ?>) initial);
        }
        if (!isSame) {
            throw new UnfitValueException(
                    "a restore calls the constructor without parameters, which may give it another order or limit;"
                            + " use a comparator that is a constant, and keep a limit in a field");
        }
    }

    private static boolean hasCapturedVariables(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields())
                .anyMatch(field -> field.isSynthetic()
                        && field.getType() != type.getEnclosingClass()
                        && !Modifier.isStatic(field.getModifiers()));
    }

    /** Whether the order of a collection may depend on other fields. */
    static boolean hasOwnComparator(Object value) {
        Comparator<?> comparator = comparatorOf(value);
        return comparator != null
                && !comparator.equals(String.CASE_INSENSITIVE_ORDER)
                && !comparator.equals(Collections.reverseOrder());
    }

    /** Null for the natural order, or none. */
    static Comparator<?> comparatorOf(Object value) {
        Comparator<?> comparator =
                switch (value) {
                    case SortedMap<?, ?> map -> map.comparator();
                    case SortedSet<?> set -> set.comparator();
                    case PriorityQueue<?> queue -> queue.comparator();
                    default -> null;
                };
        return Comparator.naturalOrder().equals(comparator) ? null : comparator;
    }

    private static Class<?> classOf(Object value) {
        return value == null ? null : value.getClass();
    }

    /** The JDK has no method for this. A lookup shows it, and is undone, so that a large map needs no copy. */
    @SuppressWarnings({"unchecked", "NonApiType"})
    private static boolean isInAccessOrder(LinkedHashMap<?, ?> given) {
        var map = (LinkedHashMap<Object, Object>) (given.size() < 2 ? given.clone() : given);
        while (map.size() < 2) {
            map.put(new Object(), null);
        }
        Map.Entry<Object, Object> first = map.firstEntry();
        Object value = map.get(first.getKey());
        boolean hasMoved = !Objects.equals(map.firstEntry().getKey(), first.getKey());
        if (hasMoved) {
            map.putFirst(first.getKey(), value);
        }
        return hasMoved;
    }
}
