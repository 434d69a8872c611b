package io.balsa.races;

import io.balsa.simulation.planted.MutantCompiler;
import io.balsa.simulation.planted.PlantedBug;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckClassFileTransformer;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;

/**
 * Replaces classes of this JVM until it is removed. It is a transformer that runs ahead of Lincheck's, so that Lincheck
 * instruments the replacement.
 */
final class PlantedRace implements ClassFileTransformer, AutoCloseable {
    /** The one that Lincheck uses. */
    private final Instrumentation instrumentation = ByteBuddyAgent.install();

    private final Map<String, byte[]> classes;

    private final List<Class<?>> replaced = new ArrayList<>();

    PlantedRace(PlantedBug race) throws IOException, ClassNotFoundException {
        try (MutantCompiler compiler = new MutantCompiler()) {
            classes = compiler.compile(race);
        }
        for (String name : classes.keySet()) {
            replaced.add(Class.forName(name));
        }
        instrumentation.addTransformer(this, true);
        retransform();
    }

    /** Restores the real classes, unless that has happened already. */
    void remove() {
        if (instrumentation.removeTransformer(this)) {
            retransform();
        }
    }

    @Override
    public void close() {
        remove();
    }

    private void retransform() {
        // Lincheck caches instrumented classes by mode and name. Before its first run it has no mode.
        LincheckInstrumentation.INSTANCE.setInstrumentationMode(InstrumentationMode.MODEL_CHECKING);
        LincheckClassFileTransformer.INSTANCE
                .getTransformedClassesCache()
                .keySet()
                .removeAll(classes.keySet());
        try {
            instrumentation.retransformClasses(replaced.toArray(Class<?>[]::new));
        } catch (UnmodifiableClassException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] bytes) {
        return loaded == null ? null : classes.get(loaded.getName());
    }
}
