package io.balsa.typed.internal.collections;

import io.balsa.typed.internal.base.JavaTypes;
import io.balsa.typed.internal.base.UnfitValueException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Decides whether a snapshot can bring a collection or map back exactly, and as which kind. */
public final class CollectionChecks {
    public static final String ACCESS_ORDER = "a map in access order changes whenever one member reads it, so the"
            + " members would evict different entries. For an LRU cache, use the order of insertion, and let commands"
            + " call putLast for each key that they use";

    private CollectionChecks() {}

    /** For an object that a restore creates. */
    public static CollectionKind ofCreated(Object value, boolean hasFormat2) {
        CollectionKind kind = CollectionKind.of(value);
        boolean isNatural = JdkComparators.isNatural(value);
        if (!hasFormat2 && (ReadOnlyView.of(value) != null || (!isNatural && !JdkComparators.isOwn(value)))) {
            throw new UnfitValueException("a snapshot can hold its read-only view or comparator only once all members"
                    + " run this version of Balsa; finish the upgrade");
        }
        if (kind == null || (!isNatural && isViewOfSortedSet(value, kind))) {
            throw new UnfitValueException("it holds a " + value.getClass().getName()
                    + ", which is a view or an unknown collection; store a copy, such as an ArrayList or a TreeMap");
        }
        if (JdkComparators.isOwn(value)) {
            throw lostComparator();
        }
        if (value instanceof LinkedHashMap<?, ?> map && isInAccessOrder(map)) {
            throw new UnfitValueException(ACCESS_ORDER);
        }
        return kind;
    }

    /** A view such as {@code descendingSet()} has the class of its set, but iterates in another way. */
    private static boolean isViewOfSortedSet(Object value, CollectionKind kind) {
        return value instanceof SortedSet<?> set
                && set.spliterator().getClass()
                        != ((Set<?>) kind.create(null, null)).spliterator().getClass();
    }

    public static UnfitValueException lostComparator() {
        return new UnfitValueException("only the collection of a final field can keep its comparator");
    }

    /** For the object of a final field, which the constructor makes with its comparator or eviction. */
    public static CollectionKind ofRefilled(Object value, Object initial) {
        Class<?> type = value.getClass();
        for (; !JavaTypes.isOfJdk(type); type = type.getSuperclass()) {
            if (Arrays.stream(type.getDeclaredFields()).anyMatch(JavaTypes::isStored)) {
                throw new UnfitValueException("its class " + type.getName() + " has fields beside its content");
            }
        }
        CollectionKind kind = CollectionKind.ofClass(type);
        if (kind == null || kind.isImmutable()) {
            throw new UnfitValueException(
                    "a restore can't refill a " + value.getClass().getName()
                            + (kind == null
                                    ? "; keep the data in a usual collection, such as a LinkedHashSet, and let a method"
                                            + " return any view"
                                    : "; remove 'final'"));
        }
        if (value.getClass() != initial.getClass() || classOfOrder(value) != classOfOrder(initial)) {
            throw new UnfitValueException("the constructor without parameters makes another class or order");
        }
        requireNoEviction(value);
        return kind;
    }

    private static void requireNoEviction(Object value) {
        if (value instanceof LinkedHashMap<?, ?> map && !map.isEmpty() && wouldEvict(map.firstEntry(), map)) {
            throw new UnfitValueException("a restore would evict its eldest entry; remove the entries that are due");
        }
    }

    /** A put evicts only one entry, so a map may hold more than a refill would leave in it. */
    private static boolean wouldEvict(Map.Entry<?, ?> eldest, Map<?, ?> map) {
        for (Class<?> type = map.getClass(); !JavaTypes.isOfJdk(type); type = type.getSuperclass()) {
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
    public static void requireSameSetup(Object value, Object initial) {
        boolean isSame = value.getClass() == initial.getClass()
                && JdkComparators.effectiveOf(value).equals(JdkComparators.effectiveOf(initial));
        if (!JavaTypes.isOfJdk(value.getClass())) {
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

    /** Whether the place of an item depends on the content of its key. */
    public static boolean isKeyed(Object collection) {
        return collection instanceof Map || collection instanceof Set || collection instanceof PriorityQueue;
    }

    /** Whether each key is where a restore would put it. That is not so if a command has changed one in place. */
    public static boolean findsItsKeys(Object collection) {
        Collection<Object> keys = Items.keysOf(collection);
        boolean isHeap = collection instanceof PriorityQueue;
        if (!isHeap && !(collection instanceof SortedSet) && !(collection instanceof SortedMap)) {
            return !isKeyed(collection)
                    || (keys.stream().allMatch(keys::contains) && new HashSet<>(keys).size() == keys.size());
        }
        Comparator<Object> order = JdkComparators.effectiveOf(collection);
        Object[] all = keys.toArray();
        for (int i = 0; i < all.length; i++) {
            // The arguments are in the order of an insertion, since some comparators never return 0. The first key
            // meets itself, which shows whether the comparator accepts it.
            int sign = order.compare(all[i], all[isHeap ? Math.max(0, i - 1) / 2 : Math.max(0, i - 1)]);
            if (i > 0 && (isHeap ? sign < 0 : sign <= 0)) {
                return false;
            }
        }
        return true;
    }

    public static void requireFindsItsKeys(Object collection) {
        if (!comparingKeys(() -> findsItsKeys(collection))) {
            throw misplacedKey();
        }
    }

    private static UnfitValueException misplacedKey() {
        return new UnfitValueException("it no longer finds one of its keys, or has two equal ones. Take a key out"
                + " before you change what its hashCode, equals or comparator reads, and add it again afterwards");
    }

    /** Requires that emptying a set or map, and adding its entries again, loses none. */
    public static void requireRefillKeepsAll(Object collection) {
        requireNoEviction(collection);
        Collection<Object> keys = Items.keysOf(collection);
        boolean isSorted = collection instanceof SortedSet || collection instanceof SortedMap;
        Set<Object> distinct = isSorted ? new TreeSet<>(JdkComparators.of(collection)) : new HashSet<>();
        if (!(collection instanceof PriorityQueue)
                && !comparingKeys(() -> keys.stream().allMatch(distinct::add))) {
            throw misplacedKey();
        }
    }

    /** Like {@link #comparingKeys}, for keys that may be unfinished. A cycle only grows, so that still throws. */
    public static <T> T attempt(Supplier<T> work, T ofFailure) {
        return comparingKeys(() -> {
            try {
                return work.get();
            } catch (RuntimeException _) {
                return ofFailure;
            }
        });
    }

    /** Runs something that calls the application's {@code hashCode}, {@code equals} or comparator. */
    public static <T> T comparingKeys(Supplier<T> work) {
        try {
            return work.get();
        } catch (UnfitValueException unfit) {
            throw unfit;
        } catch (RuntimeException failure) {
            throw new UnfitValueException("comparing or adding its keys throws " + failure, failure, false);
        } catch (StackOverflowError _) {
            throw new UnfitValueException("the hashCode, equals or comparator of its keys follows a cycle");
        }
    }

    private static Class<?> classOfOrder(Object collection) {
        return JdkComparators.effectiveOf(collection).getClass();
    }

    /** The JDK has no method for this. A lookup shows it, and is undone, so that a large map needs no copy. */
    @SuppressWarnings({"unchecked", "NonApiType"})
    public static boolean isInAccessOrder(LinkedHashMap<?, ?> given) {
        var map = (LinkedHashMap<Object, Object>) (given.size() < 2 ? given.clone() : given);
        for (int missing = 2 - map.size(); missing > 0; missing--) {
            try {
                map.put(new Object(), null);
            } catch (RuntimeException _) {
                // A subclass's removeEldestEntry may reject this entry, which is in the map by then.
            }
        }
        if (map.size() < 2) {
            return false;
        }
        Map.Entry<Object, Object> first = map.firstEntry();
        Object value = map.get(first.getKey());
        boolean hasMoved = !Objects.equals(map.firstEntry().getKey(), first.getKey());
        if (hasMoved && given.size() >= 2) {
            map.putFirst(first.getKey(), value);
        }
        return hasMoved;
    }
}
