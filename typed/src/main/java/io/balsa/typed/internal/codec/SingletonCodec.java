package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.JavaTypes;
import io.balsa.typed.internal.base.UnfitValueException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A class or record that has no stored fields, and one instance in a static final field, like an {@code object} of
 * Kotlin. Programs compare with that instance by identity, so a reader returns it. The bytes are those of the plain
 * type, so a build may gain or lose the constant.
 */
final class SingletonCodec extends Codec {
    /** In a snapshot of format 2, the tag of an instance other than the constant. */
    private static final int OTHER_INSTANCE = 27;

    private final Codec plain;
    private final Object instance;

    private SingletonCodec(Codec plain, Object instance) {
        super(plain.name());
        this.plain = plain;
        this.instance = instance;
    }

    /** Returns the given codec of a type without members, unless that type has exactly one constant. */
    @SuppressWarnings("ReferenceEquality") // Two fields may hold the one instance.
    static Codec around(Codec plain, Class<?> type) {
        List<Object> constants = staticFieldsFor(type)
                .filter(field -> Modifier.isFinal(field.getModifiers()) && field.trySetAccessible())
                .map(SingletonCodec::valueOf)
                .filter(value -> value != null && value.getClass() == type)
                .toList();
        return !constants.isEmpty() && constants.stream().allMatch(it -> it == constants.getFirst())
                ? new SingletonCodec(plain, constants.getFirst())
                : plain;
    }

    /** Whether a class keeps instances in static fields, lets no other class make one, and compares by identity. */
    static boolean hasOnlyStaticInstances(Class<?> type) {
        return Arrays.stream(type.getDeclaredConstructors()).allMatch(it -> Modifier.isPrivate(it.getModifiers()))
                && !JavaTypes.hasOwnEquality(type)
                && staticFieldsFor(type).anyMatch(field -> field.getType() == type);
    }

    /** Those that could hold an instance: in the class itself, its holder classes, its parents and around it. */
    private static Stream<Field> staticFieldsFor(Class<?> type) {
        return Stream.of(
                        new Class<?>[] {type, type.getSuperclass(), type.getEnclosingClass()},
                        type.getInterfaces(),
                        type.getDeclaredClasses())
                .flatMap(Arrays::stream)
                .filter(Objects::nonNull)
                .filter(owner -> !JavaTypes.isOfJdk(owner))
                .flatMap(owner -> Arrays.stream(owner.getDeclaredFields()))
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        && !JavaTypes.isOfJdk(field.getType())
                        && field.getType().isAssignableFrom(type));
    }

    private static Object valueOf(Field constant) {
        try {
            return constant.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    List<Component> components() {
        return List.of(new Component(null, plain, false));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // That is what the program sees.
    void put(Object value, ValueWriter out) {
        if (value.getClass() != instance.getClass()) {
            throw UnfitValueException.ofSubclass(value, name());
        }
        switch (out) {
            case MessageWriter message -> {
                message.startMap();
                out.to.writeEndObject();
            }
            case SnapshotWriter snapshot -> {
                if (snapshot.hasFormat2 && value != instance) {
                    snapshot.writeTag(OTHER_INSTANCE);
                }
                plain.put(value, out);
            }
        }
    }

    @Override
    Object get(ValueReader in) {
        boolean isOther = in.tag() == OTHER_INSTANCE;
        Object read = plain.get(in);
        return isOther ? read : instance;
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        return plain.hash(value, digest);
    }

    @Override
    long heapBytes(Object value) {
        return 0;
    }

    @Override
    boolean mayBeLarge(Object value) {
        return false;
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        return instance;
    }
}
