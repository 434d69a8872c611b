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
    private final Class<?> type;

    /** The static final fields that could hold an instance. */
    private final List<Field> candidates;

    /** Only the one constant, or nothing; null until all candidates have their values. Racing threads find the same. */
    private volatile List<Object> resolved;

    private SingletonCodec(Codec plain, Class<?> type, List<Field> candidates) {
        super(plain.name());
        this.plain = plain;
        this.type = type;
        this.candidates = candidates;
    }

    /** Returns the given codec of a type without members, unless that type may have a constant. */
    static Codec around(Codec plain, Class<?> type) {
        List<Field> candidates = staticFieldsFor(type)
                .filter(field -> Modifier.isFinal(field.getModifiers()) && field.trySetAccessible())
                .toList();
        SingletonCodec codec = new SingletonCodec(plain, type, candidates);
        return codec.instance() == null && codec.resolved != null ? plain : codec;
    }

    /**
     * Null unless the type has exactly one constant. A class that declares its schema before that constant has not
     * assigned it yet during the walk.
     */
    @SuppressWarnings("ReferenceEquality") // Two fields may hold the one instance.
    private Object instance() {
        List<Object> known = resolved;
        if (known == null) {
            List<Object> values =
                    candidates.stream().map(SingletonCodec::valueOf).toList();
            List<Object> own = values.stream()
                    .filter(value -> value != null && value.getClass() == type)
                    .toList();
            known = own.stream().allMatch(it -> it == own.getFirst()) ? own : List.of();
            resolved = values.stream().anyMatch(Objects::isNull) ? null : known;
        }
        return known.isEmpty() ? null : known.getFirst();
    }

    /** Whether a class keeps instances in static fields, offers no way to make others, and compares by identity. */
    static boolean hasOnlyStaticInstances(Class<?> type) {
        boolean hasFactory = relativesOf(type)
                .flatMap(owner -> Arrays.stream(owner.getDeclaredMethods()))
                .anyMatch(method -> !method.isSynthetic()
                        && method.getParameterCount() > 0
                        && couldHold(method.getReturnType(), type));
        return hasOnlyPrivateConstructors(type)
                && !hasFactory
                && !JavaTypes.hasOwnEquality(type)
                && staticFieldsFor(type).anyMatch(field -> field.getType() == type);
    }

    private static boolean hasOnlyPrivateConstructors(Class<?> type) {
        return Arrays.stream(type.getDeclaredConstructors()).allMatch(it -> Modifier.isPrivate(it.getModifiers()));
    }

    private static Stream<Field> staticFieldsFor(Class<?> type) {
        return relativesOf(type)
                .flatMap(owner -> Arrays.stream(owner.getDeclaredFields()))
                .filter(field -> Modifier.isStatic(field.getModifiers()) && couldHold(field.getType(), type));
    }

    /** The class itself, its parents, the class around it, and its holder classes. */
    private static Stream<Class<?>> relativesOf(Class<?> type) {
        return Stream.of(
                        new Class<?>[] {type, type.getSuperclass(), type.getEnclosingClass()},
                        type.getInterfaces(),
                        type.getDeclaredClasses())
                .<Class<?>>flatMap(Arrays::stream)
                .filter(owner -> owner != null && !JavaTypes.isOfJdk(owner));
    }

    private static boolean couldHold(Class<?> declared, Class<?> type) {
        return !JavaTypes.isOfJdk(declared) && declared.isAssignableFrom(type);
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
        if (value.getClass() != type) {
            throw UnfitValueException.ofSubclass(value, name());
        }
        switch (out) {
            case MessageWriter message -> {
                message.startMap();
                out.to.writeEndObject();
            }
            case SnapshotWriter snapshot -> {
                if (snapshot.hasFormat2 && value != instance()) {
                    snapshot.writeTag(OTHER_INSTANCE);
                }
                plain.put(value, out);
            }
        }
    }

    @Override
    Object get(ValueReader in) {
        // Format 1 has no tag, and its commands have given the state copies, which a replay must do too.
        boolean isConstant = in.schema.test(SchemaLine.FORMAT_2)
                ? in.tag() != OTHER_INSTANCE
                : in instanceof SnapshotReader && hasOnlyPrivateConstructors(type);
        Object read = plain.get(in);
        return isConstant ? Objects.requireNonNullElse(instance(), read) : read;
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
        return Objects.requireNonNullElseGet(instance(), () -> plain.sample(random, depth));
    }
}
