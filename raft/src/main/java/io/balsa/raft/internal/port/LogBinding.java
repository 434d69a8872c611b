package io.balsa.raft.internal.port;

import java.net.URL;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;
import org.slf4j.helpers.Util;

/**
 * Tells an application that its log is empty, because another library has brought {@code slf4j-api} 1.7, which does not find the bindings
 * of SLF4J 2.
 */
public final class LogBinding {
    private static final String PROVIDER = "org.slf4j.spi.SLF4JServiceProvider";

    static {
        problem(LogBinding.class.getClassLoader()).ifPresent(LogBinding::report);
    }

    private LogBinding() {}

    /** Reports the problem once. */
    public static void check() {
        // Loading this class has done it.
    }

    /** As SLF4J itself reports such problems, since no log shows them. The method that replaces this one is not in version 1. */
    @SuppressWarnings("deprecation")
    private static void report(String problem) {
        Util.report(problem);
    }

    private static Optional<String> problem(ClassLoader loader) {
        // The search for the resource takes longest.
        URL binding = hasProviders(loader) ? null : loader.getResource("META-INF/services/" + PROVIDER);
        if (binding == null || !(LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory)) {
            return Optional.empty();
        }
        String version = LoggerFactory.class.getPackage().getImplementationVersion();
        String jar = binding.getPath().replaceFirst("!?/META-INF/.*", "").replaceFirst(".*/", "");
        return Optional.of("Nothing is logged: slf4j-api " + (version == null ? "1" : version)
                + " can't use the binding " + jar
                + ", which needs version 2. Declare org.slf4j:slf4j-api as a dependency, in version 2.");
    }

    private static boolean hasProviders(ClassLoader loader) {
        try {
            Class.forName(PROVIDER, false, loader);
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
