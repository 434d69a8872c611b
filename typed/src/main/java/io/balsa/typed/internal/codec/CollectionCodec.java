package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.CollectionChecks;
import io.balsa.typed.internal.collections.CollectionKind;
import io.balsa.typed.internal.collections.Items;
import io.balsa.typed.internal.collections.JdkComparators;
import io.balsa.typed.internal.collections.ReadOnlyView;
import io.balsa.typed.internal.collections.Refill;
import io.balsa.typed.internal.collections.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/**
 * A collection as an array of its elements, or a map as one of its keys and values in turn. In a snapshot, the array
 * begins with the {@link CollectionKind}, since the declared type does not show it. Hash collections are sorted, so
 * that equal results have equal bytes, and a restore does not depend on the member that wrote its snapshot.
 */
@SuppressWarnings("unchecked") // The walk has made the codecs of the keys and values from the type arguments.
final class CollectionCodec extends MutableCodec {
    private static final Set<Class<?>> NATURALLY_SORTED = Set.of(String.class, Long.class, Integer.class, UUID.class);

    private static final int MAX_EQUAL_HASHES = 500;

    private record SortedItem<T>(long key, T item) {}

    final Class<?> declared;
    private final Class<?> keyType;
    final Codec keys;

    /** Null for a collection. */
    private final Codec values;

    private final CollectionKind ofMessages;

    /** Whether this is the codec of a final field whose comparator is the application's. Set during the walk. */
    private boolean hasOwnOrder;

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

    /** Notes what the constructor puts into the final field of which this is the codec. */
    void noteInitial(Object collection) {
        hasOwnOrder = JdkComparators.isOwn(collection);
    }

    @Override
    List<Component> components() {
        return Stream.concat(Stream.of(keys), Stream.ofNullable(values))
                .map(codec -> new Component(null, codec, false))
                .toList();
    }

    @Override
    boolean is(Content content) {
        return super.is(content) || (content == Content.OWN_ORDER && hasOwnOrder);
    }

    @Override
    boolean isMutable(Object value) {
        CollectionKind kind = CollectionKind.ofClass(value.getClass());
        return kind == null ? ReadOnlyView.of(value) == null : !kind.isImmutable();
    }

    @Override
    long heapBytes(Object value) {
        CollectionKind kind = CollectionKind.ofAncestor(value.getClass());
        return kind == null ? 32 : kind.heapBytes(Items.sizeOf(value));
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        if (ReadOnlyView.of(value) != null) {
            return digest.ofWrapped(value, this);
        }
        if (digest.checksKeys() && (JdkComparators.isOwn(value) || keys.mayHold(Content.MUTABLE_OBJECTS))) {
            CollectionChecks.requireFindsItsKeys(value);
        }
        CollectionKind kind = CollectionKind.ofAncestor(value.getClass());
        int step = kind == null || kind.storesOrder() ? 1 : 0;
        long position = 0;
        long sum = 0;
        if (values == null) {
            for (Object element : (Collection<?>) value) {
                sum += ContentDigest.mix(position, digest.of(element, keys));
                position += step;
            }
        } else {
            for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
                long ofKey = ContentDigest.mix(position, digest.of(entry.getKey(), keys));
                sum += ContentDigest.mix(ofKey, digest.of(entry.getValue(), values));
                position += step;
            }
        }
        return sum;
    }

    @Override
    void putContent(Object value, Object initial, ValueWriter out) {
        out.to.writeStartArray();
        ReadOnlyView view = ReadOnlyView.of(value);
        if (out instanceof SnapshotWriter snapshot && snapshot.hasFormat2 && view != null && initial == null) {
            out.to.writeNumber(view.code());
            write(snapshot.opener.innerOf(value), out);
        } else {
            putItems(value, putKind(value, initial, out), out);
        }
        out.to.writeEndArray();
    }

    /** Returns the kind, which is null for a view or an unknown class in a message. */
    private CollectionKind putKind(Object value, Object initial, ValueWriter out) {
        if (!(out instanceof SnapshotWriter snapshot)) {
            if (initial == null && ofMessages.isSorted() && !JdkComparators.isNatural(value)) {
                throw new UnfitValueException("in a call or result, only a final field can keep its comparator; declare"
                        + " it as a List, Set or Map, which keeps its order");
            }
            return CollectionKind.ofClass(value.getClass());
        }
        CollectionKind kind = initial == null
                ? CollectionChecks.ofCreated(value, snapshot.hasFormat2)
                : CollectionChecks.ofRefilled(value, initial);
        out.to.writeNumber(kind.code);
        if (kind == CollectionKind.ARRAY_AS_LIST) {
            out.to.writeNumber(Items.sizeOf(value));
        } else if (kind.isSorted() && snapshot.hasFormat2) {
            out.to.writeNumber(JdkComparators.numberOf(value));
        }
        return kind;
    }

    private void putItems(Object value, CollectionKind kind, ValueWriter out) {
        boolean sorts = kind != null && kind.isHashed() && Items.sizeOf(value) > 1;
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
    }

    private <T> List<T> sorted(Collection<T> items, Function<T, Object> keyOf, ValueWriter out) {
        if (NATURALLY_SORTED.contains(keyType)) {
            List<T> list = new ArrayList<>(items);
            list.sort(Comparator.comparing(
                    keyOf, Comparator.nullsFirst((a, b) -> ((Comparable<Object>) a).compareTo(b))));
            return list;
        }
        return items.stream()
                .map(item -> new SortedItem<>(out.sortKeyOf(keyOf.apply(item), keys), item))
                .sorted(Comparator.comparingLong(SortedItem::key))
                .map(SortedItem::item)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        in.at(JsonToken.START_ARRAY);
        if (!(in instanceof SnapshotReader snapshot)) {
            return fill(target == null ? absent() : target, ofMessages, in);
        }
        int code = nextNumber(in);
        if (code < 0) {
            int id = in.begin(null);
            Object view = ReadOnlyView.ofCode(code).wrap(readNext(in));
            in.next(JsonToken.END_ARRAY);
            return in.end(id, view);
        }
        CollectionKind kind = CollectionKind.ofCode(code);
        int fixedSize = kind == CollectionKind.ARRAY_AS_LIST ? nextNumber(in) : 0;
        int comparator = kind.isSorted() && snapshot.hasFormat2 ? nextNumber(in) : 0;
        if (target != null) {
            return fill(target, kind, in);
        }
        if (comparator < 0) {
            throw CollectionChecks.lostComparator();
        }
        if (!declared.isAssignableFrom(kind.type)) {
            throw new UnfitValueException("the snapshot has a " + kind.type.getName());
        }
        if (kind.isImmutable()) {
            int id = in.begin(null);
            return in.end(id, complete(kind, readItems(in, kind.isHashed()), in.schema));
        }
        Object created = kind == CollectionKind.ARRAY_AS_LIST
                ? Arrays.asList(new Object[fixedSize])
                : kind.create(keyType, JdkComparators.ofNumber(comparator));
        return fill(created, kind, in);
    }

    private static int nextNumber(ValueReader in) {
        return in.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
    }

    /**
     * Reads the items into a mutable collection. The place of a key may depend on something that is still missing: on
     * the owner's other fields if the comparator or eviction is the application's, or on the rest of a cycle.
     */
    private Object fill(Object target, CollectionKind written, ValueReader in) {
        int id = in.begin(target);
        String holder = in.member;
        long usesBefore = in.unfinishedUses();
        boolean isKeyed = CollectionChecks.isKeyed(target);
        Items items = readItems(in, isKeyed);
        // Keys that merge are refused before the log. A replay or a result of another build must be readable.
        Refill refill = new Refill(
                target,
                items,
                holder,
                () -> in instanceof SnapshotReader || in.isUntrusted() ? minSizeOf(items, in.schema) : 0);
        boolean readsOwner = CollectionKind.ofClass(target.getClass()) == null || JdkComparators.isOwn(target);
        if (readsOwner || (isKeyed && in.unfinishedUses() != usesBefore && keys.mayHold(Content.MUTABLE_OBJECTS))) {
            in.fillProvisionally(refill, readsOwner);
        } else {
            refill.fillChecked();
            if (keyType.isEnum() && in instanceof SnapshotReader snapshot && snapshot.hasFormat2) {
                requireSameOrder(target, written, items);
            }
        }
        return in.end(id, target);
    }

    /** The schema has this order only where the types or the constructor show it; see {@link OrderLines}. */
    private void requireSameOrder(Object target, CollectionKind written, Items items) {
        if (written.sortsByKey()
                && CollectionKind.ofClass(target.getClass()) == written
                && !items.haveOrderOf(target)) {
            throw new UnfitValueException("this build sorts its keys in another order; restore the former order of the"
                    + " constants of " + keys.name());
        }
    }

    private Items readItems(ValueReader in, boolean isKeyed) {
        Items items = newItems();
        Map<Integer, Integer> keysByHash =
                in.isUntrusted() && isKeyed && !NATURALLY_SORTED.contains(keyType) ? new HashMap<>() : null;
        while (in.nextElement()) {
            items.keys().add(keys.read(in));
            if (values != null) {
                items.values().add(values.readNext(in));
            }
        }
        if (keysByHash != null) {
            items.keys().forEach(key -> countHash(key, keysByHash));
        }
        return items;
    }

    /** A hash table compares keys with the same hash code one by one. */
    private static void countHash(Object key, Map<Integer, Integer> keysByHash) {
        // An unfinished key may throw. If it still does at the end, the filling reports that.
        int hash = CollectionChecks.attempt(() -> Objects.hashCode(key), 0);
        if (keysByHash.merge(hash, 1, Integer::sum) > MAX_EQUAL_HASHES) {
            throw new UnfitValueException("more than " + MAX_EQUAL_HASHES + " of its keys have the same hash code");
        }
    }

    private Items newItems() {
        return new Items(new ArrayList<>(), values == null ? null : new ArrayList<>());
    }

    private Object complete(CollectionKind immutable, Items items, Predicate<SchemaLine> schema) {
        Object collected = immutable.create(keyType, null);
        new Refill(collected, items, null, () -> minSizeOf(items, schema)).fillChecked();
        return immutable.complete(collected);
    }

    /** Makes a collection of the same immutable kind as another. */
    Object immutableLike(Object former, Items items) {
        CollectionKind kind = CollectionKind.of(former);
        return CollectionChecks.comparingKeys(() -> kind.complete(items.copyInto(kind.create(keyType, null))));
    }

    /** Keys may merge if they differ only in members that the group has not adopted, as they do in the old build. */
    int minSizeOf(Items items, Predicate<SchemaLine> schema) {
        if (items.size() < 2 || !keys.hasLine(schema.negate())) {
            return items.size();
        }
        ContentDigest digest = new ContentDigest(schema);
        return (int) items.keys().stream()
                .map(key -> digest.ofContent(key, keys))
                .distinct()
                .count();
    }

    @Override
    void saveContent(Object value, UndoLog undo) {
        Items former = Items.of(value);
        undo.add(new Refill(value, former, null, former::size));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object convert(Object value, Conversion conversion) {
        ReadOnlyView view = ReadOnlyView.of(value);
        if (view != null) {
            Object inner = conversion.opener.innerOf(value);
            Object converted = conversion.applyAtSameDepth(inner, this);
            return converted == inner ? value : view.wrap(converted);
        }
        if (Items.sizeOf(value) == 0) {
            return value;
        }
        boolean isResorted = hasOwnOrder && conversion.resorts(this);
        boolean isRekeyed = CollectionChecks.isKeyed(value) && (isResorted || conversion.affects(keys));
        if (!isRekeyed && isMutable(value) && (value instanceof Map || value instanceof List)) {
            convertInPlace(value, conversion);
            return value;
        }
        Items items = Items.of(value);
        items.keys().replaceAll(key -> conversion.apply(key, keys));
        if (values != null) {
            items.values().replaceAll(held -> conversion.apply(held, values));
        }
        boolean isUnchanged = items.areThoseOf(value);
        if (isRekeyed && (!isUnchanged || isResorted || keys.mayHold(Content.MUTABLE_OBJECTS))) {
            return conversion.rekey(value, this, items);
        }
        if (!isUnchanged && !isMutable(value)) {
            return immutableLike(value, items);
        }
        if (!isUnchanged) {
            conversion.change(undo -> saveContent(value, undo), () -> items.copyInto(value));
        }
        return value;
    }

    /** Replaces one value after the other, so that the heap need not hold the former and the new ones. */
    private void convertInPlace(Object value, Conversion conversion) {
        Codec codec = values == null ? keys : values;
        Collection<?> held = value instanceof Map<?, ?> map ? map.values() : (List<?>) value;
        if (conversion.isSurvey() || codec instanceof ClassCodec) {
            held.forEach(each -> conversion.apply(each, codec));
            return;
        }
        conversion.change(
                undo -> {
                    Iterator<?> former = new ArrayList<>(held).iterator();
                    undo.add(() -> replaceAll(value, _ -> former.next()));
                },
                () -> replaceAll(value, each -> conversion.apply(each, codec)));
    }

    private static void replaceAll(Object mapOrList, Function<Object, Object> replace) {
        if (mapOrList instanceof Map) {
            ((Map<Object, Object>) mapOrList).replaceAll((_, held) -> replace.apply(held));
        } else {
            ((List<Object>) mapOrList).replaceAll(replace::apply);
        }
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        Items items = newItems();
        for (int left = depth >= MAX_SAMPLE_DEPTH ? 0 : random.nextInt(4); left > 0; left--) {
            items.keys().add(keys.sample(random, depth + 1));
            if (values != null) {
                items.values().add(values.sample(random, depth + 1));
            }
        }
        return items.copyInto(absent());
    }

    @Override
    Object absent() {
        return ofMessages.create(keyType, null);
    }

    @Override
    boolean isAbsent(Object value) {
        return value != null && Items.sizeOf(value) == 0;
    }
}
