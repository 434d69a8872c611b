package io.balsa.typed.generated;

import io.balsa.typed.Schema;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.SchemaAccess;
import java.lang.reflect.Constructor;

/** One build of a generated program. */
final class Build {
    private final String packageName;
    private final String source;
    private final ClassLoader loader;

    /** Null until {@link #schema} has succeeded. */
    private BuildSchema<GeneratedState> schema;

    Build(String packageName, String source, ClassLoader loader) {
        this.packageName = packageName;
        this.source = source;
        this.loader = loader;
    }

    String source() {
        return source;
    }

    /** @throws Refusal if Balsa does not accept the types */
    BuildSchema<GeneratedState> schema() {
        if (schema == null) {
            Class<?> send = load("Send");
            schema = SchemaAccess.buildOf(
                    Refusal.possibleIn(() -> Schema.of(this::newState, GeneratedState.Step.class, send)));
        }
        return schema;
    }

    GeneratedState newState() {
        try {
            Constructor<?> constructor = load("State").getDeclaredConstructor();
            constructor.setAccessible(true);
            return (GeneratedState) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a generated state can't be created", e);
        }
    }

    private Class<?> load(String simpleName) {
        try {
            return loader.loadClass(packageName + "." + simpleName);
        } catch (ClassNotFoundException e) {
            throw new LinkageError("the build is not compiled", e);
        }
    }
}
