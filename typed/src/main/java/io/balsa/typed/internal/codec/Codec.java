package io.balsa.typed.internal.codec;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/**
 * Writes, reads, hashes and converts the values of one declared type. Thread-safe once its {@link TypeWalk} has ended.
 */
public abstract class Codec {
    /**
     * What a type consists of: a member, a constant, a subtype or an element.
     *
     * @param line null for an element
     * @param codec null if the line has no type
     */
    public record Component(SchemaLine line, Codec codec, boolean isRetired) {
        boolean isIn(Predicate<SchemaLine> schema) {
            return line == null || schema.test(line);
        }
    }

    /** What the values of a type may hold at any depth, in this build. */
    enum Content {
        MUTABLE_OBJECTS,
        OBJECTS_OF_CLASSES,
        /** A field of a class, or a component of a record. */
        MEMBERS,
        /** A collection whose comparator is the application's, and so may read any field. */
        OWN_ORDER
    }

    /** Samples end their recursion below this depth, wherever their type allows. */
    static final int MAX_SAMPLE_DEPTH = 4;

    private final String name;
    private final Map<Content, Boolean> contents = new ConcurrentHashMap<>();

    Codec(String name) {
        this.name = name;
    }

    /** The type as the lines of a schema spell it. */
    public final String name() {
        return name;
    }

    /** Writes a value that is not null. */
    abstract void put(Object value, ValueWriter out);

    /** Reads the value that begins at the current token, and stops at its last one. */
    abstract Object get(ValueReader in);

    /** Hashes a value that is not null. It gets the hashes of the values within it from the digest. */
    abstract long hash(Object value, ContentDigest digest);

    /** Estimates the heap that a value takes, without the values within it. */
    abstract long heapBytes(Object value);

    /** Makes a random value from few possible ones, so that random commands often meet the same keys. */
    abstract Object sample(RandomGenerator random, int depth);

    List<Component> components() {
        return List.of();
    }

    /** The class of an enum that has constants; empty for any other type. */
    public Stream<Class<?>> enumType() {
        return Stream.empty();
    }

    /** The fields of a class, or the components of a record. */
    List<StoredMember> members() {
        return List.of();
    }

    /** Brings a value that is not null into another schema. It changes mutable objects in place. */
    Object convert(Object value, Conversion conversion) {
        return value;
    }

    /** The value of a record's component that the bytes lack. */
    Object absent() {
        return null;
    }

    boolean isAbsent(Object value) {
        return value == null;
    }

    /** False for a value that is never assigned to or filled, so that it does not matter who else holds it. */
    boolean isMutable(Object value) {
        return false;
    }

    /** False if a value is certainly too small to be worth a lookup; see {@link ContentDigest#LARGE_BYTES}. */
    boolean mayBeLarge(Object value) {
        return true;
    }

    /** Whether the values of this type itself are of a kind. */
    boolean is(Content content) {
        return false;
    }

    /** Whether this type, or one within it, is of a kind. Call it once the walk has ended. */
    final boolean mayHold(Content content) {
        Boolean known = contents.get(content);
        if (known == null) {
            Predicate<Codec> test =
                    codec -> content == Content.MEMBERS ? !codec.members().isEmpty() : codec.is(content);
            known = test.test(this) || reaches(_ -> true, test);
            contents.put(content, known);
        }
        return known;
    }

    public final boolean mayHoldObjectsOfClasses() {
        return mayHold(Content.OBJECTS_OF_CLASSES);
    }

    final void write(Object value, ValueWriter out) {
        if (value == null) {
            out.to.writeNull();
        } else {
            out.enter(value);
            out.put(value, this);
            out.leave();
        }
    }

    /** Reads the value that begins at the current token. */
    Object read(ValueReader in) {
        if (in.from.hasToken(JsonToken.VALUE_NULL)) {
            return null;
        }
        in.enter();
        Object value = in.get(this);
        in.leave();
        return value;
    }

    /** Reads the value that follows the current token. */
    public final Object readNext(ValueReader in) {
        in.next();
        return read(in);
    }

    /** See {@link #sample(RandomGenerator, int)}. */
    public final Object sample(RandomGenerator random) {
        return sample(random, 0);
    }

    /** All that can be reached from some components, through those that pass a test. */
    public static Set<Component> closureOf(List<Component> roots, Predicate<Component> follows) {
        Set<Component> found = new HashSet<>();
        Deque<Component> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            Component next = open.pop();
            if (follows.test(next) && found.add(next) && next.codec() != null) {
                open.addAll(next.codec().components());
            }
        }
        return found;
    }

    /** Whether a type within this one passes a test. */
    final boolean reaches(Predicate<Component> follows, Predicate<Codec> test) {
        return closureOf(components(), follows).stream().anyMatch(it -> it.codec() != null && test.test(it.codec()));
    }

    /** This type and those within it, as far as a schema leads. */
    final Stream<Codec> typesWithin(Predicate<SchemaLine> schema) {
        Stream<Codec> inner =
                closureOf(components(), it -> it.isIn(schema)).stream().map(Component::codec);
        return Stream.concat(Stream.of(this), inner.filter(Objects::nonNull)).distinct();
    }

    /** The members of those types that the schema has. */
    final Stream<StoredMember> membersWithin(Predicate<SchemaLine> schema) {
        return typesWithin(schema).flatMap(type -> type.members().stream()).filter(it -> schema.test(it.line()));
    }

    /** Whether this type, or one within it, has such a line. */
    final boolean hasLine(Predicate<SchemaLine> test) {
        return closureOf(components(), _ -> true).stream().anyMatch(it -> it.line() != null && test.test(it.line()));
    }
}
