package io.balsa.spring;

import java.io.IOException;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tells builds and tests from the running application, which alone may open the node's data directory. */
final class Launch {
    private static final ConfigurationPropertyName DATA_DIRECTORY =
            ConfigurationPropertyName.of("balsa.data-directory");
    private static final Set<String> OF_THE_APPLICATION =
            Set.of(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, "defaultProperties");

    private Launch() {}

    /** Whether Spring's AOT processing runs the application, at build time. */
    static boolean isAotProcessing() {
        return Boolean.getBoolean("spring.aot.processing");
    }

    /** Whether Spring's test framework is loading a context whose data directory is the application's, not one that the test has set. */
    static boolean isTestOnRealData(Environment environment) {
        if (!StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(
                                frame -> frame.getClassName().startsWith("org.springframework.test.context.cache.")))
                || !environment.getProperty("balsa.testing.redirect", Boolean.class, true)) {
            return false;
        }
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty directory = source.getConfigurationProperty(DATA_DIRECTORY);
            if (directory != null) {
                return !isOfTest(source, directory);
            }
        }
        return false;
    }

    private static boolean isOfTest(ConfigurationPropertySource source, ConfigurationProperty property) {
        if (property.getOrigin() instanceof PropertySourceOrigin origin
                && origin.getOrigin() instanceof TextResourceOrigin file) {
            try {
                // Where Maven and Gradle put test resources.
                return file.getResource().getURL().getPath().matches(".*/(test-classes|resources/test)/.*");
            } catch (IOException e) {
                return false;
            }
        }
        return source.getUnderlyingSource() instanceof PropertySource<?> named
                && !OF_THE_APPLICATION.contains(named.getName());
    }
}
