package io.balsa.simulation.state;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fields of the enum constants in a schema. A snapshot has only a constant's name, so what a command stores in
 * them is lost. All copies in a JVM share them, and therefore agree.
 */
final class ConstantFields {
    private final List<Slot> slots;

    private record Slot(Enum<?> constant, Field field) {
        Value read() {
            try {
                Object value = field.get(constant);
                return new Value(this, value, ValueText.of(value));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " was accessible", e);
            }
        }

        @Override
        public String toString() {
            return constant.getDeclaringClass().getSimpleName() + "." + constant.name() + "." + field.getName();
        }
    }

    /** @param text shows a change within the object too */
    private record Value(Slot slot, Object object, String text) {
        boolean hasChanged() {
            return !slot.read().text().equals(text);
        }

        /** Lets the same command fail again, while the log is shrunk and in the next test. */
        void reset() {
            try {
                if (!Modifier.isFinal(slot.field().getModifiers())) {
                    slot.field().set(slot.constant(), object);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(slot.field() + " was accessible", e);
            }
        }
    }

    /** The fields' values at one moment. */
    static final class Baseline {
        private final List<Value> values;

        private Baseline(List<Value> values) {
            this.values = values;
        }

        /** Names a field that has changed since, and undoes all assignments. */
        Optional<String> takeChange() {
            List<Value> changed = values.stream().filter(Value::hasChanged).toList();
            changed.forEach(Value::reset);
            return changed.stream().findFirst().map(value -> value.slot().toString());
        }
    }

    ConstantFields(Stream<Class<?>> enums) {
        slots = enums.sorted(Comparator.comparing(Class::getName))
                .flatMap(type -> Arrays.stream(type.getEnumConstants()))
                .flatMap(constant -> slotsOf((Enum<?>) constant))
                .toList();
    }

    /** A constant with a body has a class of its own. */
    @SuppressWarnings("GetClassOnEnum")
    private static Stream<Slot> slotsOf(Enum<?> constant) {
        return Stream.<Class<?>>iterate(constant.getClass(), type -> type != Enum.class, Class::getSuperclass)
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                .filter(ConstantFields::mayHoldData)
                .filter(Field::trySetAccessible)
                .map(field -> new Slot(constant, field));
    }

    /** A transient field, like Kotlin's {@code by lazy}, says that its value can be computed again. */
    private static boolean mayHoldData(Field field) {
        Class<?> type = field.getType();
        boolean isConstant = Modifier.isFinal(field.getModifiers()) && (type.isPrimitive() || type == String.class);
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !isConstant
                && !type.getName().equals("kotlin.Lazy");
    }

    Baseline baseline() {
        return new Baseline(slots.stream().map(Slot::read).toList());
    }
}
