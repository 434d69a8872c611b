package io.balsa.typed.internal.collections;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The wrappers of {@code Collections.unmodifiableList} and its like. A snapshot has the collection within one like any
 * other, so the wrapper stays a view of it if the state holds that too.
 */
@SuppressWarnings("JdkObsolete") // A list without random access has a wrapper of its own.
public enum ReadOnlyView {
    COLLECTION(new TreeSet<>()),
    SEQUENCED_COLLECTION(new TreeSet<>()),
    LIST(new ArrayList<>(), new LinkedList<>()),
    SET(new TreeSet<>()),
    SEQUENCED_SET(new TreeSet<>()),
    SORTED_SET(new TreeSet<>()),
    NAVIGABLE_SET(new TreeSet<>()),
    MAP(new TreeMap<>()),
    SEQUENCED_MAP(new TreeMap<>()),
    SORTED_MAP(new TreeMap<>()),
    NAVIGABLE_MAP(new TreeMap<>());

    private static final List<ReadOnlyView> ALL = List.of(values());
    private static final Map<Class<?>, ReadOnlyView> BY_CLASS = new HashMap<>();

    static {
        for (ReadOnlyView view : ALL) {
            view.samples.forEach(sample -> BY_CLASS.put(view.wrap(sample).getClass(), view));
        }
        BY_CLASS.put(Collections.emptyNavigableSet().getClass(), NAVIGABLE_SET);
        BY_CLASS.put(Collections.emptyNavigableMap().getClass(), NAVIGABLE_MAP);
    }

    @SuppressWarnings("ImmutableEnumChecker") // Nothing changes them.
    private final List<Object> samples;

    ReadOnlyView(Object... samples) {
        this.samples = List.of(samples);
    }

    /** Null for any other object. */
    public static ReadOnlyView of(Object collection) {
        return BY_CLASS.get(collection.getClass());
    }

    /** Its number in snapshots, which is negative, unlike that of a {@link CollectionKind}. It never changes. */
    public int code() {
        return -1 - ALL.indexOf(this);
    }

    public static ReadOnlyView ofCode(int code) {
        return ALL.get(-1 - code);
    }

    public Object wrap(Object inner) {
        return switch (this) {
            case COLLECTION -> Collections.unmodifiableCollection((Collection<?>) inner);
            case SEQUENCED_COLLECTION -> Collections.unmodifiableSequencedCollection((SequencedCollection<?>) inner);
            case LIST -> Collections.unmodifiableList((List<?>) inner);
            case SET -> Collections.unmodifiableSet((Set<?>) inner);
            case SEQUENCED_SET -> Collections.unmodifiableSequencedSet((SequencedSet<?>) inner);
            case SORTED_SET -> Collections.unmodifiableSortedSet((SortedSet<?>) inner);
            case NAVIGABLE_SET -> Collections.unmodifiableNavigableSet((NavigableSet<?>) inner);
            case MAP -> Collections.unmodifiableMap((Map<?, ?>) inner);
            case SEQUENCED_MAP -> Collections.unmodifiableSequencedMap((SequencedMap<?, ?>) inner);
            case SORTED_MAP -> Collections.unmodifiableSortedMap((SortedMap<?, ?>) inner);
            case NAVIGABLE_MAP -> Collections.unmodifiableNavigableMap((NavigableMap<?, ?>) inner);
        };
    }
}
