package io.balsa.typed.internal.collections;

import io.balsa.typed.internal.base.UnfitValueException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The elements of a collection, or the keys and values of a map, in their order.
 *
 * @param values null for a collection
 */
@SuppressWarnings("unchecked") // Items go only into a collection of the type that they came from.
public record Items(List<Object> keys, List<Object> values) {
    public static Items of(Object collection) {
        return new Items(
                new ArrayList<>(keysOf(collection)),
                collection instanceof Map<?, ?> map ? new ArrayList<>(map.values()) : null);
    }

    /** The elements of a collection, or the keys of a map. */
    public static Collection<Object> keysOf(Object collection) {
        return collection instanceof Map ? ((Map<Object, ?>) collection).keySet() : (Collection<Object>) collection;
    }

    public static int sizeOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
    }

    public int size() {
        return keys.size();
    }

    /** Whether a collection has these very keys, in this order. */
    public boolean haveOrderOf(Object collection) {
        return sizeOf(collection) == size() && areSame(keys, keysOf(collection));
    }

    /** Whether a collection has these very keys and values, in this order. */
    public boolean areThoseOf(Object collection) {
        return haveOrderOf(collection) && (values == null || areSame(values, ((Map<?, ?>) collection).values()));
    }

    @SuppressWarnings("ReferenceEquality") // The application's equals may be unusable at this point.
    private static boolean areSame(List<Object> own, Collection<?> others) {
        Iterator<?> other = others.iterator();
        return own.stream().allMatch(item -> item == other.next());
    }

    /** Makes these the content of a collection, and returns that. */
    public Object copyInto(Object target) {
        if (target instanceof Map) {
            Map<Object, Object> map = (Map<Object, Object>) target;
            map.clear();
            for (int i = 0; i < size(); i++) {
                map.put(keys.get(i), values.get(i));
            }
        } else if (CollectionKind.ofClass(target.getClass()) == CollectionKind.ARRAY_AS_LIST) {
            if (sizeOf(target) != size()) {
                throw new UnfitValueException("the constructor makes a list of another size; remove 'final'");
            }
            Iterator<Object> next = keys.iterator();
            ((List<Object>) target).replaceAll(_ -> next.next());
        } else {
            Collection<Object> collection = (Collection<Object>) target;
            collection.clear();
            collection.addAll(keys);
        }
        return target;
    }
}
