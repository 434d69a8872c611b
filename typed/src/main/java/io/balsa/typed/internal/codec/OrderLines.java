package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.codec.VariantCodec.Variant;
import io.balsa.typed.internal.collections.CollectionKind;
import io.balsa.typed.internal.collections.JdkComparators;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lines of a schema that say in which order the collection of a member iterates. Builds that differ in that would
 * run a command differently, although they declare the same types. There are two kinds:
 *
 * <pre>
 * order of Desk.waiting = sorted
 * order of Lane in Desk.waiting = PHONE &lt; MAIL &lt; CHAT
 * </pre>
 *
 * <p>A build need not have such a line. It must only not contradict it, so it may add a constant anywhere. Immutable.
 */
public final class OrderLines {
    private static final String PREFIX = "order of ";
    private static final String IS = " = ";
    private static final String BEFORE = " < ";
    private static final String HASHED = "by hash";
    private static final String SORTED = "sorted";
    private static final String INSERTED = "by insertion";

    /** Makes the same sample at each call, with one constant wherever it has that enum. */
    record Probe(VariantCodec probed, Object constant) implements RandomGenerator {
        @Override
        public long nextLong() {
            return 0;
        }

        @Override
        public int nextInt(int bound) {
            return Math.min(1, bound - 1);
        }

        @Override
        public int nextInt(int origin, int bound) {
            return bound - 1;
        }
    }

    /** What this build says about one subject. */
    private sealed interface Order {
        StoredMember member();
    }

    private record OfCollection(StoredMember member, String way) implements Order {}

    private record OfConstants(StoredMember member, List<Variant> ascending) implements Order {}

    private final Map<String, Order> bySubject = new TreeMap<>();

    /** Looks at the members of these types. It calls their constructors and comparators. */
    public OrderLines(Stream<Codec> owners) {
        owners.forEach(owner -> owner.members().forEach(member -> {
            Object initial = owner instanceof ClassCodec codec ? codec.initialValueOf(member) : null;
            addCollection(member, initial);
            addConstants(member, member.codec(), initial);
        }));
    }

    /** An immutable collection or null is only a placeholder, and says nothing about what commands put there. */
    private void addCollection(StoredMember member, Object initial) {
        boolean hasChoice =
                member.codec() instanceof CollectionCodec codec && !List.class.isAssignableFrom(codec.declared);
        CollectionKind kind = initial != null && hasChoice ? CollectionKind.ofAncestor(initial.getClass()) : null;
        if (kind != null && !kind.isImmutable()) {
            String way = kind.isHashed() ? HASHED : kind.sortsByKey() ? SORTED : INSERTED;
            bySubject.put(member.path(), new OfCollection(member, way));
        }
    }

    /** @param initial what the constructor puts there; null if only the declared type is known */
    private void addConstants(StoredMember member, Codec codec, Object initial) {
        if (codec instanceof CollectionCodec collection) {
            Object example = initial == null ? collection.absent() : initial;
            CollectionKind kind = CollectionKind.ofAncestor(example.getClass());
            if (kind != null && kind.sortsByKey()) {
                enumsIn(collection.keys).forEach(type -> probe(collection.keys, type, example)
                        .ifPresent(ascending -> bySubject.putIfAbsent(
                                type.name() + " in " + member.path(), new OfConstants(member, ascending))));
            }
        }
        if (codec instanceof CollectionCodec || codec instanceof ArrayCodec || codec instanceof OptionalCodec) {
            codec.components().forEach(inner -> addConstants(member, inner.codec(), null));
        }
    }

    private static Stream<VariantCodec> enumsIn(Codec key) {
        return Codec.closureOf(List.of(new Codec.Component(null, key, false)), _ -> true).stream()
                .map(Codec.Component::codec)
                .flatMap(it -> it instanceof VariantCodec type && type.isEnum() ? Stream.of(type) : Stream.empty())
                .distinct();
    }

    /** Sorts keys that differ in nothing but one constant. Empty unless that decides their order. */
    private static Optional<List<Variant>> probe(Codec key, VariantCodec type, Object collection) {
        Comparator<Object> order = JdkComparators.effectiveOf(collection);
        Map<Object, Variant> sorted = new TreeMap<>(order);
        try {
            for (Variant constant : type.variants()) {
                Object sample = key.sample(new Probe(type, constant.key()));
                boolean dependsOnlyOnContent = order.compare(sample, key.sample(new Probe(type, constant.key()))) == 0;
                if (!dependsOnlyOnContent || sorted.put(sample, constant) != null) {
                    return Optional.empty();
                }
            }
            return Optional.of(new ArrayList<>(sorted.values()));
        } catch (RuntimeException _) {
            // The constructor or the comparator needs real values, so nothing is known.
            return Optional.empty();
        }
    }

    /** The texts of this build's lines for the members of a schema. */
    public Stream<String> textsFor(Predicate<SchemaLine> schema) {
        return bySubject.entrySet().stream()
                .filter(it -> schema.test(it.getValue().member().line()))
                .map(it -> PREFIX + it.getKey() + IS + textOf(it.getValue()));
    }

    private static String textOf(Order order) {
        return switch (order) {
            case OfCollection collection -> collection.way();
            case OfConstants constants ->
                constants.ascending().stream()
                        .filter(it -> !it.component().isRetired())
                        .map(Variant::tag)
                        .collect(Collectors.joining(BEFORE));
        };
    }

    public static boolean isOne(String line) {
        return line.startsWith(PREFIX) && line.contains(IS);
    }

    /** What an order line is about, without the order itself. Any other line is its own subject. */
    public static String subjectOf(String line) {
        return isOne(line) ? line.substring(0, line.indexOf(IS)) : line;
    }

    /** Says how this build contradicts such a line of a group, with the way out. */
    public Optional<String> contradictionOf(String line) {
        String subject = subjectOf(line).substring(PREFIX.length());
        String stored = line.substring(line.indexOf(IS) + IS.length());
        Order own = bySubject.get(subject);
        String remedy =
                switch (own) {
                    case null -> null;
                    // A refill sorts it, and no command has relied on the order of a hash collection.
                    case OfCollection(StoredMember member, String way) ->
                        way.equals(stored) || (member.isFinal() && way.equals(SORTED) && stored.equals(HASHED))
                                ? null
                                : "Let the constructor create its former class";
                    case OfConstants constants ->
                        agree(
                                        constants.ascending().stream()
                                                .map(Variant::tag)
                                                .toList(),
                                        List.of(stored.split(BEFORE, -1)))
                                ? null
                                : "Restore the former order of the constants; a new one may go anywhere";
                };
        return Optional.ofNullable(remedy)
                .map(it -> "the order of " + subject + " is '" + textOf(own) + "', and in the group it is '" + stored
                        + "'. " + it + ". For another order, add a new field, fill it by a migration, and retire "
                        + own.member().path());
    }

    /** Whether the constants that both lists have stand in the same order. */
    private static boolean agree(List<String> one, List<String> other) {
        return one.stream()
                .filter(other::contains)
                .toList()
                .equals(other.stream().filter(one::contains).toList());
    }
}
