package io.balsa.server.base;

import java.util.List;
import java.util.Optional;

/** The modules of the JDK that the jar uses. A runtime that {@code jlink} has built may lack some. */
public final class RuntimeModules {
    private static final List<String> USED =
            List.of("java.logging", "java.naming", "java.net.http", "java.xml", "jdk.management", "jdk.unsupported");

    private RuntimeModules() {}

    public static boolean has(String module) {
        return ModuleLayer.boot().findModule(module).isPresent();
    }

    /** Explains a class that can't be loaded. Empty if no module is missing. */
    public static Optional<String> explain(LinkageError failure) {
        List<String> missing = USED.stream().filter(module -> !has(module)).toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("this Java runtime lacks modules (" + failure
                        + "); use a full JDK, or add them with jlink --add-modules " + String.join(",", missing));
    }
}
