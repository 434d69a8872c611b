package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/**
 * A collection as an array of its elements, or a map as one of its keys and values in turn. In a snapshot, the array
 * begins with the {@link CollectionKind}, since the declared type does not show it. Hash collections are sorted, so
 * that equal states give equal bytes.
 */
@SuppressWarnings("unchecked") // The walk has made the codecs of the keys and values from the type arguments.
final class CollectionCodec extends MutableCodec {
    private static final Set<Class<?>> NATURALLY_SORTED = Set.of(String.class, Long.class, Integer.class, UUID.class);

    /** How many objects deep a sort key may have to look before two keys differ. */
    private static final int MAX_SORT_OBJECTS = 3;

    private static final int MAX_EQUAL_HASHES = 500;

    /** A key with its value, or an element. */
    private record Item(Object key, Object value) {}

    private record SortedItem<T>(byte[] key, T item) {}

    private final Class<?> declared;
    private final Class<?> keyType;
    private final Codec keys;

    /** Null for a collection. */
    private final Codec values;

    private final CollectionKind ofMessages;

    CollectionCodec(Class<?> declared, Class<?> keyType, Codec keys, Codec values) {
        super(declared.getSimpleName() + "<" + keys.name() + (values == null ? "" : ", " + values.name()) + ">");
        this.declared = declared;
        this.keyType = keyType;
        this.keys = keys;
        this.values = values;
        this.ofMessages = CollectionKind.firstFor(declared)
                .orElseThrow(() -> new UnfitValueException(declared.getName()
                        + " is not supported; declare it as a Map, List, Set or"
                        + " Deque, or as a usual class of the JDK"));
    }

    @Override
    List<Component> components() {
        return Stream.concat(Stream.of(keys), Stream.ofNullable(values))
                .map(codec -> new Component(null, codec, false))
                .toList();
    }

    @Override
    boolean isMutable(Object value) {
        CollectionKind kind = CollectionKind.ofClass(value.getClass());
        return kind == null || !kind.isImmutable();
    }

    @Override
    void putContent(Object value, Object initial, ValueWriter out) {
        out.to.writeStartArray();
        CollectionKind kind = CollectionKind.ofClass(value.getClass());
        if (out.isSnapshot()) {
            kind = initial == null ? CollectionChecks.ofCreated(value) : CollectionChecks.ofRefilled(value, initial);
            out.to.writeNumber(kind.code);
            if (kind == CollectionKind.ARRAY_AS_LIST) {
                out.to.writeNumber(sizeOf(value));
            }
        } else if (initial == null && ofMessages.isSorted()) {
            CollectionChecks.requireNaturalOrder(value);
        }
        boolean sorts = kind != null && kind.isHashed() && sizeOf(value) > 1;
        if (values == null) {
            Collection<Object> elements = (Collection<Object>) value;
            for (Object element : sorts ? sorted(elements, it -> it, out) : elements) {
                keys.write(element, out);
            }
        } else {
            Set<Map.Entry<Object, Object>> entries = ((Map<Object, Object>) value).entrySet();
            for (Map.Entry<Object, Object> entry : sorts ? sorted(entries, Map.Entry::getKey, out) : entries) {
                keys.write(entry.getKey(), out);
                values.write(entry.getValue(), out);
            }
        }
        out.to.writeEndArray();
    }

    private <T> List<T> sorted(Collection<T> items, Function<T, Object> keyOf, ValueWriter out) {
        if (NATURALLY_SORTED.contains(keyType)) {
            List<T> list = new ArrayList<>(items);
            list.sort(Comparator.comparing(
                    keyOf, Comparator.nullsFirst((a, b) -> ((Comparable<Object>) a).compareTo(b))));
            return list;
        }
        for (int objects = 1; ; objects++) {
            int limit = objects;
            List<SortedItem<T>> list = items.stream()
                    .map(item -> new SortedItem<>(out.sortKeyOf(keyOf.apply(item), keys, limit), item))
                    .sorted((a, b) -> Arrays.compareUnsigned(a.key(), b.key()))
                    .toList();
            boolean hasTie = out.isSnapshot()
                    && IntStream.range(1, list.size())
                            .anyMatch(i -> Arrays.equals(
                                    list.get(i - 1).key(), list.get(i).key()));
            if (!hasTie || (objects == MAX_SORT_OBJECTS && !storesWholeKeys(out.schema))) {
                return list.stream().map(SortedItem::item).collect(Collectors.toCollection(ArrayList::new));
            }
            if (objects == MAX_SORT_OBJECTS) {
                throw new UnfitValueException("two of its keys have the same content, so their order is undefined;"
                        + " use a LinkedHashSet or LinkedHashMap");
            }
        }
    }

    /** Otherwise keys may differ only in a member that the group has not adopted. They merge, as in the old build. */
    private boolean storesWholeKeys(Predicate<SchemaLine> schema) {
        return !keys.hasLine(schema.negate());
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        in.at(JsonToken.START_ARRAY);
        CollectionKind kind = in.isSnapshot()
                ? CollectionKind.ofCode(in.next(JsonToken.VALUE_NUMBER_INT).getIntValue())
                : ofMessages;
        int fixedSize = kind == CollectionKind.ARRAY_AS_LIST
                ? in.next(JsonToken.VALUE_NUMBER_INT).getIntValue()
                : 0;
        if (target != null) {
            return fill(target, CollectionKind.ofClass(target.getClass()), in);
        }
        if (!declared.isAssignableFrom(kind.type)) {
            throw new UnfitValueException("the snapshot has a " + kind.type.getName());
        }
        return fill(
                kind == CollectionKind.ARRAY_AS_LIST ? Arrays.asList(new Object[fixedSize]) : kind.create(keyType),
                kind,
                in);
    }

    /**
     * Reads the items. A comparator or an eviction may depend on other fields of the owner, so such items wait for
     * those. A key within a cycle may be unfinished when it is added, so its collection is filled again at the end.
     *
     * @param kind null for a class of the application
     */
    private Object fill(Object target, CollectionKind kind, ValueReader in) {
        boolean isImmutable = kind != null && kind.isImmutable();
        int id = in.begin(isImmutable ? null : target);
        // Adding one element copies such a list, and a fixed one can't be cleared.
        boolean isAtOnce = kind == CollectionKind.COPY_ON_WRITE_LIST || kind == CollectionKind.ARRAY_AS_LIST;
        boolean waitsForOwner = kind == null || CollectionChecks.hasOwnComparator(target);
        boolean isKeyed = isKeyed(target);
        boolean hasCycle = false;
        if (!isAtOnce) {
            clear(target);
        }
        Map<Integer, Integer> keysByHash =
                in.isUntrusted() && isKeyed && !NATURALLY_SORTED.contains(keyType) ? new HashMap<>() : null;
        List<Item> kept = new ArrayList<>();
        int count = 0;
        for (; in.nextElement(); count++) {
            long cycles = in.cycles();
            Object key = keys.read(in);
            if (isKeyed && !isImmutable && !hasCycle && in.cycles() != cycles) {
                hasCycle = true;
                itemsOf(target).forEach(kept::add);
            }
            // A hash table compares such keys one by one.
            if (keysByHash != null && keysByHash.merge(Objects.hashCode(key), 1, Integer::sum) > MAX_EQUAL_HASHES) {
                throw new UnfitValueException("more than " + MAX_EQUAL_HASHES + " of its keys have the same hash code");
            }
            Object value = values == null ? null : values.readNext(in);
            if (waitsForOwner || isAtOnce || hasCycle) {
                kept.add(new Item(key, value));
            } else {
                add(target, key, value);
            }
        }
        int expected = count;
        Runnable refill = () -> requireSize(replaceContent(target, kept), expected, in);
        if (hasCycle) {
            // The constructor of a record may look at the collection, or copy it, before the end of the snapshot.
            ValueReader.attempt(refill);
            in.afterAll(refill);
        } else if (waitsForOwner) {
            in.afterOwner(refill);
        } else if (isAtOnce) {
            refill.run();
        } else {
            requireSize(target, expected, in);
        }
        return in.end(id, isImmutable ? kind.complete(target) : target);
    }

    private void requireSize(Object target, int expected, ValueReader in) {
        if (sizeOf(target) != expected && in.isSnapshot() && storesWholeKeys(in.schema)) {
            throw new UnfitValueException("a " + name() + " keeps only " + sizeOf(target) + " of its " + expected
                    + " stored entries; restore its former limit, comparator or equals");
        }
    }

    @Override
    Object convert(Object value, Conversion conversion) {
        CollectionKind kind = CollectionKind.of(value);
        boolean isImmutable = kind != null && kind.isImmutable();
        if (!conversion.affects(keys) && !isImmutable) {
            Map<Object, Object> map = (Map<Object, Object>) value;
            if (conversion.isTrial) {
                map.values().forEach(held -> conversion.apply(held, values));
            } else {
                map.replaceAll((_, held) -> conversion.apply(held, values));
            }
            return value;
        }
        List<Item> items = itemsOf(value)
                .map(item -> new Item(conversion.apply(item.key(), keys), conversion.apply(item.value(), values)))
                .toList();
        if (conversion.isTrial) {
            requireDistinct(value, items, conversion);
        }
        if (isImmutable) {
            return kind.complete(replaceContent(kind.create(keyType), items));
        }
        return conversion.isTrial ? value : replaceContent(value, items);
    }

    /** Dropping a member must not merge keys. This also shows whether the comparator accepts the converted ones. */
    private void requireDistinct(Object value, List<Item> items, Conversion conversion) {
        if (!isKeyed(value)) {
            return;
        }
        boolean isSorted = value instanceof SortedMap || value instanceof SortedSet || value instanceof PriorityQueue;
        Set<Object> distinct =
                isSorted ? new TreeSet<>((Comparator<Object>) CollectionChecks.comparatorOf(value)) : new HashSet<>();
        items.forEach(item -> distinct.add(item.key()));
        if (distinct.size() < items.size() && !(value instanceof PriorityQueue) && keys.hasLine(conversion::drops)) {
            throw new NotInSchemaException("a retired member by which the keys of a " + name() + " differ");
        }
    }

    private Stream<Item> itemsOf(Object value) {
        return values == null
                ? ((Collection<?>) value).stream().map(element -> new Item(element, null))
                : ((Map<?, ?>) value).entrySet().stream().map(entry -> new Item(entry.getKey(), entry.getValue()));
    }

    private Object replaceContent(Object target, List<Item> items) {
        if (CollectionKind.ofClass(target.getClass()) == CollectionKind.ARRAY_AS_LIST) {
            List<Object> fixed = (List<Object>) target;
            if (fixed.size() != items.size()) {
                throw new UnfitValueException("the constructor makes a list of another size; remove 'final'");
            }
            for (int i = 0; i < items.size(); i++) {
                fixed.set(i, items.get(i).key());
            }
            return target;
        }
        clear(target);
        if (target instanceof List) {
            ((List<Object>) target).addAll(items.stream().map(Item::key).toList());
        } else {
            items.forEach(item -> add(target, item.key(), item.value()));
        }
        return target;
    }

    /** Whether the place of an item depends on the content of its key. */
    private static boolean isKeyed(Object target) {
        return target instanceof Map || target instanceof Set || target instanceof PriorityQueue;
    }

    private void add(Object target, Object key, Object value) {
        if (values == null) {
            ((Collection<Object>) target).add(key);
        } else {
            ((Map<Object, Object>) target).put(key, value);
        }
    }

    private void clear(Object target) {
        if (values == null) {
            ((Collection<?>) target).clear();
        } else {
            ((Map<?, ?>) target).clear();
        }
    }

    private int sizeOf(Object target) {
        return values == null ? ((Collection<?>) target).size() : ((Map<?, ?>) target).size();
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        Object target = absent();
        for (int left = depth >= MAX_SAMPLE_DEPTH ? 0 : random.nextInt(4); left > 0; left--) {
            add(target, keys.sample(random, depth + 1), values == null ? null : values.sample(random, depth + 1));
        }
        return target;
    }

    @Override
    Object absent() {
        return ofMessages.create(keyType);
    }

    @Override
    boolean isAbsent(Object value) {
        return value != null && sizeOf(value) == 0;
    }
}
