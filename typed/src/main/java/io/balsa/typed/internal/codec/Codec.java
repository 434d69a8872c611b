package io.balsa.typed.internal.codec;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/** Writes, reads and converts the values of one declared type. Immutable once its {@link TypeWalk} has ended. */
public abstract class Codec {
    /**
     * What a type consists of: a member, a constant, a subtype or an element.
     *
     * @param line null for an element
     * @param codec null if the line has no type
     */
    public record Component(SchemaLine line, Codec codec, boolean isRetired) {}

    /** Samples end their recursion below this depth, wherever their type allows. */
    static final int MAX_SAMPLE_DEPTH = 4;

    private final String name;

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

    /** Makes a random value from few possible ones, so that random commands often meet the same keys. */
    abstract Object sample(RandomGenerator random, int depth);

    List<Component> components() {
        return List.of();
    }

    /** The class of an enum that has constants; empty for any other type. */
    public Stream<Class<?>> enumType() {
        return Stream.empty();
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

    public final void write(Object value, ValueWriter out) {
        if (value == null) {
            out.to.writeNull();
        } else {
            out.enter();
            put(value, out);
            out.leave();
        }
    }

    /** Reads the value that begins at the current token. */
    Object read(ValueReader in) {
        if (in.from.hasToken(JsonToken.VALUE_NULL)) {
            return null;
        }
        in.enter();
        Object value = get(in);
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

    /** Whether this type, or one within it, has such a line. */
    final boolean hasLine(Predicate<SchemaLine> test) {
        return closureOf(components(), _ -> true).stream().anyMatch(it -> it.line() != null && test.test(it.line()));
    }
}
