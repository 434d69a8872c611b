package io.balsa.spring.internal.config;

import java.util.HashSet;
import java.util.Set;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Sets up logging while the imports are read. Spring Boot drops all events until its own setup, and that must follow the imports, which may
 * configure logging. Without this class, an embedded node would lose the warnings of its start, such as that of a torn log.
 */
final class EarlyLogging implements AutoCloseable {
    private final ClassLoader loader;
    private final Set<String> addedProperties = new HashSet<>();
    private boolean isSetUp;

    /** Runs Boot's setup with the properties that the application has without its imports. */
    EarlyLogging(ApplicationEnvironmentPreparedEvent event) {
        loader = event.getSpringApplication().getClassLoader();
        Set<String> before = System.getProperties().stringPropertyNames();
        for (Object listener : event.getSpringApplication().getListeners()) {
            if (listener instanceof LoggingApplicationListener boot) {
                isSetUp = true;
                try {
                    boot.onApplicationEvent(event);
                } catch (RuntimeException needsImports) {
                    // A placeholder may refer to an imported property. If not, Boot's own setup fails in the same way.
                }
            }
        }
        addedProperties.addAll(System.getProperties().stringPropertyNames());
        addedProperties.removeAll(before);
    }

    /** Lets Boot's own setup start afresh. That would otherwise keep the configuration, and the system properties that carry its patterns. */
    @Override
    public void close() {
        if (isSetUp) {
            addedProperties.forEach(System::clearProperty);
            LoggingSystem system = LoggingSystem.get(loader);
            system.cleanUp();
            system.beforeInitialize();
        }
    }
}
