package io.balsa.simulation.state;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prints a value of a typed state as {@code toString} prints a record. Equal values get equal texts, also if they have
 * arrays, hash collections, or objects without a {@code toString}.
 */
final class ValueText {
    /** The values that enclose the current one, which a cycle would reach again. */
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    private ValueText() {}

    static String of(Object value) {
        return new ValueText().print(value);
    }

    private String print(Object value) {
        if (value == null) {
            return "null";
        }
        if (!enclosing.add(value)) {
            return "(cycle)";
        }
        String text =
                switch (value) {
                    case Map<?, ?> map ->
                        join(
                                "{",
                                map.entrySet().stream().map(it -> print(it.getKey()) + "=" + print(it.getValue())),
                                map instanceof SequencedMap,
                                "}");
                    case Collection<?> all ->
                        join("[", all.stream().map(this::print), all instanceof SequencedCollection, "]");
                    case Optional<?> optional when optional.isPresent() -> "Optional[" + print(optional.get()) + "]";
                    case Object array
                    when array.getClass().isArray() ->
                        join(
                                "[",
                                IntStream.range(0, Array.getLength(array)).mapToObj(i -> print(Array.get(array, i))),
                                true,
                                "]");
                    default -> printObject(value);
                };
        enclosing.remove(value);
        return text;
    }

    private static String join(String open, Stream<String> elements, boolean isOrdered, String close) {
        return (isOrdered ? elements : elements.sorted()).collect(Collectors.joining(", ", open, close));
    }

    private String printObject(Object value) {
        Class<?> type = value.getClass();
        try {
            if (!type.isRecord() && type.getMethod("toString").getDeclaringClass() != Object.class) {
                return value.toString();
            }
            List<String> fields = new ArrayList<>();
            for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
                for (Field field : owner.getDeclaredFields()) {
                    if (!field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                        field.trySetAccessible();
                        fields.add(field.getName() + "=" + print(field.get(value)));
                    }
                }
            }
            return join(type.getSimpleName() + "[", fields.stream(), true, "]");
        } catch (ReflectiveOperationException _) {
            // A named module may open its package to balsa-typed alone.
            return value.toString();
        }
    }
}
