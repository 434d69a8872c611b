package io.balsa.typed.internal.collections;

import io.balsa.typed.internal.base.JavaTypes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The collections and maps that a snapshot can restore. A message names no kind, so its reader makes the first one that
 * fits the declared type. Those keep their order, which is then the same on all members.
 */
public enum CollectionKind {
    ARRAY_LIST(1, ArrayList.class),
    LINKED_HASH_SET(2, LinkedHashSet.class),
    LINKED_HASH_MAP(3, LinkedHashMap.class),
    TREE_SET(4, TreeSet.class),
    TREE_MAP(5, TreeMap.class),
    LINKED_LIST(6, LinkedList.class),
    ARRAY_DEQUE(7, ArrayDeque.class),
    PRIORITY_QUEUE(8, PriorityQueue.class),
    ENUM_MAP(9, EnumMap.class),
    ENUM_SET(10, EnumSet.class),
    SKIP_LIST_SET(11, ConcurrentSkipListSet.class),
    SKIP_LIST_MAP(12, ConcurrentSkipListMap.class),
    CONCURRENT_QUEUE(13, ConcurrentLinkedQueue.class),
    CONCURRENT_DEQUE(14, ConcurrentLinkedDeque.class),
    COPY_ON_WRITE_LIST(15, CopyOnWriteArrayList.class),
    VECTOR(16, Vector.class),
    STACK(17, Stack.class),
    HASH_SET(18, HashSet.class),
    HASH_MAP(19, HashMap.class),
    CONCURRENT_HASH_MAP(20, ConcurrentHashMap.class),
    /** The list of {@code Arrays.asList}, whose size is fixed. */
    ARRAY_AS_LIST(21, Arrays.asList().getClass()),
    IMMUTABLE_LIST(22, List.class),
    IMMUTABLE_SET(23, Set.class),
    IMMUTABLE_MAP(24, Map.class),
    // These differ from the three above in how they treat null, and calls that would change nothing.
    STREAM_LIST(25, List.class),
    COLLECTIONS_LIST(26, List.class),
    COLLECTIONS_SET(27, Set.class),
    COLLECTIONS_MAP(28, Map.class);

    private static final List<CollectionKind> ALL = List.of(values());
    private static final Map<Class<?>, CollectionKind> BY_CLASS = new HashMap<>();

    static {
        ALL.forEach(kind -> BY_CLASS.put(kind.type, kind));
        IMMUTABLE_LIST.covers(List.of(), List.of(1));
        IMMUTABLE_SET.covers(Set.of(), Set.of(1));
        IMMUTABLE_MAP.covers(Map.of(), Map.of(1, 1));
        COLLECTIONS_LIST.covers(Collections.emptyList(), Collections.singletonList(1));
        COLLECTIONS_SET.covers(Collections.emptySet(), Collections.singleton(1));
        COLLECTIONS_MAP.covers(Collections.emptyMap(), Collections.singletonMap(1, 1));
    }

    /** Kotlin's empty collections behave as those of {@code Collections} do, and come back as those. */
    private static final Map<String, CollectionKind> OF_KOTLIN = Map.of(
            "kotlin.collections.EmptyList", COLLECTIONS_LIST,
            "kotlin.collections.EmptySet", COLLECTIONS_SET,
            "kotlin.collections.EmptyMap", COLLECTIONS_MAP);

    /** Its number in snapshots, which is its position counted from 1. It never changes. */
    public final int code;

    public final Class<?> type;

    CollectionKind(int code, Class<?> type) {
        this.code = code;
        this.type = type;
    }

    private void covers(Object... samples) {
        for (Object sample : samples) {
            BY_CLASS.put(sample.getClass(), this);
        }
    }

    /** Null for a view, a subclass, or a class that is not listed. */
    public static CollectionKind ofClass(Class<?> type) {
        CollectionKind listed = BY_CLASS.get(type);
        return listed != null
                ? listed
                : EnumSet.class.isAssignableFrom(type) ? ENUM_SET : OF_KOTLIN.get(type.getName());
    }

    /** Like {@link #ofClass}, but a subclass of the application has the kind that it extends. */
    public static CollectionKind ofAncestor(Class<?> type) {
        CollectionKind kind = ofClass(type);
        return kind != null || JavaTypes.isOfJdk(type) ? kind : ofAncestor(type.getSuperclass());
    }

    /** Like {@link #ofClass}. The lists of {@code List.of} and {@code Stream.toList} have one class. */
    @SuppressWarnings("ReferenceEquality") // List.copyOf returns its argument if that rejects null.
    public static CollectionKind of(Object value) {
        CollectionKind kind = ofClass(value.getClass());
        return kind == IMMUTABLE_LIST
                        && value instanceof List<?> list
                        && (list.stream().anyMatch(Objects::isNull) || List.copyOf(list) != list)
                ? STREAM_LIST
                : kind;
    }

    public static CollectionKind ofCode(int code) {
        return ALL.get(code - 1);
    }

    /** The kind that messages use for a declared type. */
    public static Optional<CollectionKind> firstFor(Class<?> declared) {
        return ALL.stream().filter(kind -> declared.isAssignableFrom(kind.type)).findFirst();
    }

    public boolean isImmutable() {
        return type.isInterface();
    }

    public boolean isSorted() {
        return SortedSet.class.isAssignableFrom(type)
                || SortedMap.class.isAssignableFrom(type)
                || this == PRIORITY_QUEUE;
    }

    /** Whether a comparator or the order of an enum decides the order of its keys. */
    public boolean sortsByKey() {
        return isSorted() || this == ENUM_MAP || this == ENUM_SET;
    }

    /** Whether its order is a part of its content. That of a priority queue is, since it breaks ties. */
    public boolean storesOrder() {
        return this == PRIORITY_QUEUE
                || !(isHashed() || sortsByKey() || this == COLLECTIONS_SET || this == COLLECTIONS_MAP);
    }

    /** An estimate, without the items themselves. */
    public long heapBytes(int size) {
        if (Map.class.isAssignableFrom(type) || Set.class.isAssignableFrom(type)) {
            return 72 + (isImmutable() ? 16L : this == ENUM_SET ? 0L : 48L) * size;
        }
        boolean hasNodes = this == LINKED_LIST || this == CONCURRENT_QUEUE || this == CONCURRENT_DEQUE;
        return (this == ARRAY_DEQUE || this == PRIORITY_QUEUE ? 104 : 32) + (hasNodes ? 24L : 6L) * size;
    }

    /** Whether equal collections may iterate in different orders. */
    public boolean isHashed() {
        return this == HASH_SET
                || this == HASH_MAP
                || this == CONCURRENT_HASH_MAP
                || this == IMMUTABLE_SET
                || this == IMMUTABLE_MAP;
    }

    /**
     * Creates an empty collection. For an immutable kind, it collects the content for {@link #complete}.
     *
     * @param order for a sorted kind; null for the natural one
     */
    @SuppressWarnings({"unchecked", "rawtypes", "JdkObsolete"}) // The application has chosen these classes.
    public Object create(Class keyType, Comparator order) {
        return switch (this) {
            case ARRAY_LIST, ARRAY_AS_LIST, IMMUTABLE_LIST, STREAM_LIST, COLLECTIONS_LIST -> new ArrayList<>();
            case LINKED_HASH_SET -> new LinkedHashSet<>();
            case LINKED_HASH_MAP -> new LinkedHashMap<>();
            case TREE_SET -> new TreeSet<Object>(order);
            case TREE_MAP -> new TreeMap<Object, Object>(order);
            case LINKED_LIST -> new LinkedList<>();
            case ARRAY_DEQUE -> new ArrayDeque<>();
            case PRIORITY_QUEUE -> new PriorityQueue<Object>(order);
            case ENUM_MAP -> new EnumMap<>(keyType);
            case ENUM_SET -> EnumSet.noneOf(keyType);
            case SKIP_LIST_SET -> new ConcurrentSkipListSet<Object>(order);
            case SKIP_LIST_MAP -> new ConcurrentSkipListMap<Object, Object>(order);
            case CONCURRENT_QUEUE -> new ConcurrentLinkedQueue<>();
            case CONCURRENT_DEQUE -> new ConcurrentLinkedDeque<>();
            case COPY_ON_WRITE_LIST -> new CopyOnWriteArrayList<>();
            case VECTOR -> new Vector<>();
            case STACK -> new Stack<>();
            case HASH_SET, IMMUTABLE_SET, COLLECTIONS_SET -> new HashSet<>();
            case HASH_MAP, IMMUTABLE_MAP, COLLECTIONS_MAP -> new HashMap<>();
            case CONCURRENT_HASH_MAP -> new ConcurrentHashMap<>();
        };
    }

    /** Turns what {@link #create} has returned into this kind. */
    public Object complete(Object filled) {
        return switch (filled) {
            case List<?> list when this == IMMUTABLE_LIST -> List.copyOf(list);
            case List<?> list when this == STREAM_LIST -> list.stream().toList();
            case List<?> list
            when this == COLLECTIONS_LIST ->
                list.isEmpty() ? Collections.emptyList() : Collections.singletonList(list.getFirst());
            case Set<?> set when this == IMMUTABLE_SET -> Set.copyOf(set);
            case Set<?> set
            when this == COLLECTIONS_SET ->
                set.isEmpty()
                        ? Collections.emptySet()
                        : Collections.singleton(set.iterator().next());
            case Map<?, ?> map when this == IMMUTABLE_MAP -> Map.copyOf(map);
            case Map<?, ?> map
            when this == COLLECTIONS_MAP ->
                map.entrySet().stream()
                        .<Object>map(only -> Collections.singletonMap(only.getKey(), only.getValue()))
                        .findFirst()
                        .orElse(Collections.emptyMap());
            default -> filled;
        };
    }
}
