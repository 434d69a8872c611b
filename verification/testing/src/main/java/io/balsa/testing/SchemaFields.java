package io.balsa.testing;

import io.balsa.typed.Schema;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Finds the schema for a parameter {@code TestGroup<Accounts>}. It needs balsa-typed only once it has found one. */
final class SchemaFields {
    private SchemaFields() {}

    /** Starts a group with the schema of the test, of a class around the test, or else of the state's own class. */
    static Optional<TestGroup<?>> start(int size, Class<?> state, Class<?> test) {
        List<Class<?>> owners = Stream.concat(
                        Stream.<Class<?>>iterate(test, Objects::nonNull, Class::getEnclosingClass), Stream.of(state))
                .toList();
        for (Class<?> owner : owners) {
            List<Field> fields = ReflectionSupport.findFields(
                    owner, field -> isSchemaOf(state, field), HierarchyTraversalMode.TOP_DOWN);
            if (fields.size() > 1) {
                throw new ParameterResolutionException(owner.getSimpleName() + " has several schemas of "
                        + state.getSimpleName() + "; choose one with TestGroup.start(size, schema::setUp)");
            }
            if (fields.size() == 1) {
                return Optional.of(start(size, fields.getFirst()));
            }
        }
        return Optional.empty();
    }

    private static TestGroup<?> start(int size, Field field) {
        Schema<?> schema = (Schema<?>) ReflectionSupport.tryToReadFieldValue(field, null)
                .getOrThrow(cause -> new ParameterResolutionException("can't read " + field, cause));
        return TestGroup.start(size, schema::setUp);
    }

    private static boolean isSchemaOf(Class<?> state, Field field) {
        return Modifier.isStatic(field.getModifiers())
                && field.getType().getName().equals("io.balsa.typed.Schema")
                && field.getGenericType() instanceof ParameterizedType schema
                && schema.getActualTypeArguments()[0].equals(state);
    }
}
