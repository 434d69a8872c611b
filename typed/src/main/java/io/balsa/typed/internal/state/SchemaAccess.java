package io.balsa.typed.internal.state;

import io.balsa.typed.Schema;
import java.util.function.Function;

/** Gives Balsa's other modules the types behind a {@link Schema}. */
public final class SchemaAccess {
    /** Set when {@link Schema} is initialized, and so before any schema exists. */
    private static volatile Function<Schema<?>, BuildSchema<?>> builds;

    private SchemaAccess() {}

    public static void install(Function<Schema<?>, BuildSchema<?>> buildOfSchema) {
        builds = buildOfSchema;
    }

    @SuppressWarnings("unchecked") // A schema has the types of its own state.
    public static <S> BuildSchema<S> buildOf(Schema<S> schema) {
        return (BuildSchema<S>) builds.apply(schema);
    }
}
