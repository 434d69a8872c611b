package io.balsa.typed.internal.codec;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Brings a state from one schema into another, in place, and visits only the types that have a changed line. Members
 * that are added or dropped get their initial values, so that all copies agree, whenever each got the new build.
 */
public final class Conversion {
    /** Objects below this many others wait in a queue, so that a long chain of them needs no stack. */
    private static final int MAX_NESTED_OBJECTS = 4;

    final Predicate<SchemaLine> before;
    final Predicate<SchemaLine> after;

    /** Whether nothing may change. A trial throws whatever the conversion would. */
    final boolean isTrial;

    /** By the name of a class with added fields; see {@link ClassCodec#initialValues}. */
    final Map<String, byte[]> initialValues;

    /** The schema in which those values were written. */
    final Predicate<SchemaLine> ofInitialValues;

    /** The added members in which commands had stored something already. */
    final SortedSet<String> overwritten = new TreeSet<>();

    /** The records with a mutable component that were made again. One that was held twice stays one. */
    final IdentityHashMap<Object, Object> rebuiltRecords = new IdentityHashMap<>();

    private final Map<Codec, Boolean> affected = new HashMap<>();
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int nestedObjects;

    /** Counted from the nearest object of a class, so that it does not depend on the order of the walk. */
    private int depth;

    private Conversion(
            Predicate<SchemaLine> before,
            Predicate<SchemaLine> after,
            boolean isTrial,
            Predicate<SchemaLine> ofInitial,
            Map<String, byte[]> initial) {
        this.before = before;
        this.after = after;
        this.isTrial = isTrial;
        this.ofInitialValues = ofInitial;
        this.initialValues = initial;
    }

    /**
     * Checks that a state can be converted.
     *
     * @throws NotInSchemaException if the state still needs a line that is dropped, or is too deep
     * @throws RuntimeException if a constructor or a comparator of the application rejects a converted value
     */
    public static void rehearse(Object state, Codec codec, Predicate<SchemaLine> before, Predicate<SchemaLine> after) {
        new Conversion(before, after, true, after, Map.of()).applyToAll(state, codec);
    }

    /** Converts a state that has passed {@link #rehearse}, and returns the added members that had other values. */
    public static SortedSet<String> run(
            Object state,
            Codec codec,
            Predicate<SchemaLine> before,
            Predicate<SchemaLine> after,
            Predicate<SchemaLine> ofInitialValues,
            Map<String, byte[]> initialValues) {
        Conversion conversion = new Conversion(before, after, false, ofInitialValues, initialValues);
        conversion.applyToAll(state, codec);
        return conversion.overwritten;
    }

    private void applyToAll(Object state, Codec codec) {
        apply(state, codec);
        while (!waiting.isEmpty()) {
            inPlace(waiting.remove());
        }
    }

    /** Converts the fields of an object of a class. That happens at once if possible, since it may be a key. */
    void inPlace(Runnable fields) {
        if (nestedObjects == MAX_NESTED_OBJECTS) {
            waiting.add(fields);
            return;
        }
        int outerDepth = depth;
        depth = 0;
        nestedObjects++;
        fields.run();
        nestedObjects--;
        depth = outerDepth;
    }

    private boolean changes(SchemaLine line) {
        return before.test(line) != after.test(line);
    }

    boolean adds(SchemaLine line) {
        return after.test(line) && !before.test(line);
    }

    boolean drops(SchemaLine line) {
        return before.test(line) && !after.test(line);
    }

    boolean affects(Codec codec) {
        return affected.computeIfAbsent(codec, _ -> codec.hasLine(this::changes));
    }

    /** Returns the converted value, which is the same object unless it is immutable and has changed. */
    Object apply(Object value, Codec codec) {
        if (value != null && depth == Cbor.MAX_DEPTH) {
            throw new NotInSchemaException("values that are nested more than " + Cbor.MAX_DEPTH + " levels deep");
        }
        depth++;
        Object converted = applyAtSameDepth(value, codec);
        depth--;
        return converted;
    }

    /** Like {@link #apply}, for a value of a sealed type whose subtype has been found. */
    Object applyAtSameDepth(Object value, Codec codec) {
        boolean isSkipped = value == null
                || !affects(codec)
                || (codec instanceof MutableCodec mutable && mutable.isMutable(value) && !visited.add(value));
        return isSkipped ? value : codec.convert(value, this);
    }
}
