package io.balsa.simulation.planted;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Plants a bug in the classes of this JVM until it is removed. All other classes stay compiled by the JIT, so a search
 * starts at once. Nothing else may run in the JVM at the same time.
 */
public final class Planted {
    private final Instrumentation instrumentation;
    private final ClassDefinition[] sound;

    /** @param classes the compiled classes with the bug, by name */
    public Planted(Map<String, byte[]> classes)
            throws IOException, ReflectiveOperationException, UnmodifiableClassException {
        instrumentation = PlantingAgent.load();
        List<ClassDefinition> planted = new ArrayList<>();
        List<ClassDefinition> before = new ArrayList<>();
        for (Map.Entry<String, byte[]> one : classes.entrySet()) {
            Class<?> type = Class.forName(one.getKey());
            planted.add(new ClassDefinition(type, one.getValue()));
            before.add(new ClassDefinition(type, bytesOnClassPath(type)));
        }
        sound = before.toArray(ClassDefinition[]::new);
        exchange(planted.toArray(ClassDefinition[]::new));
    }

    private static byte[] bytesOnClassPath(Class<?> type) throws IOException {
        try (InputStream input =
                type.getClassLoader().getResourceAsStream(type.getName().replace('.', '/') + ".class")) {
            return input.readAllBytes();
        }
    }

    private void exchange(ClassDefinition... classes) throws ClassNotFoundException, UnmodifiableClassException {
        try {
            instrumentation.redefineClasses(classes);
        } catch (UnsupportedOperationException e) {
            throw new IllegalStateException(
                    "a JVM exchanges only the bodies of methods: plant the bug so that no method and no lambda expression"
                            + " comes, goes or uses other variables than before",
                    e);
        }
    }

    /** Restores the correct classes. */
    public void remove() throws ClassNotFoundException, UnmodifiableClassException {
        exchange(sound);
    }
}
