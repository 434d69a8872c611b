package io.balsa.spring.internal.startup;

import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;

/** Tells builds and tests from the running application, which alone may open the node's data directory. */
public final class Launch {
    /** If this property is false, a test or a training run starts as it is configured. */
    public static final String REDIRECT = "balsa.testing.redirect";

    private static final ConfigurationPropertyName DATA_DIRECTORY =
            ConfigurationPropertyName.of("balsa.data-directory");
    /** The sources of a test's {@code properties}, of {@code @DynamicPropertySource} and of {@code TestPropertyValues}. */
    private static final Set<String> TEST_SOURCES =
            Set.of("Inlined Test Properties", "Dynamic Test Properties", "test");
    /** The files of {@code @PropertySource} and {@code @TestPropertySource} have no origin. Only the name of the source says which they are. */
    private static final Pattern CLASS_PATH_SOURCE = Pattern.compile("class path resource \\[(.+)]");

    private Launch() {}

    /** Whether Spring's AOT processing runs the application, at build time. */
    public static boolean isAotProcessing() {
        return Boolean.getBoolean("spring.aot.processing");
    }

    /** Whether Spring will halt the JVM once it has created the beans, as in a build that writes an AOT cache. */
    public static boolean isTrainingRun(Environment environment) {
        // Spring reads this from the system properties and spring.properties, but not from the environment.
        return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))
                && mayRedirect(environment);
    }

    /**
     * Fails a start that Spring would end in a CRaC checkpoint. Call it if the application has a node.
     *
     * @throws StartFailure with the reason
     */
    public static void rejectCheckpoint() {
        if ("onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.checkpoint"))) {
            throw new StartFailure(
                    "This application embeds a Balsa node, so it can't be checkpointed with CRaC"
                            + " (spring.context.checkpoint=onRefresh): the image would hold the node's ID, data and"
                            + " sockets, and each instance that is restored from it would act as that same node.",
                    "Remove spring.context.checkpoint. For a fast start, build an AOT cache instead, with"
                            + " -XX:AOTCacheOutput=FILE and -Dspring.context.exit=onRefresh.");
        }
    }

    private static boolean mayRedirect(Environment environment) {
        return environment.getProperty(REDIRECT, Boolean.class, true);
    }

    /** Whether Spring's test framework is loading a context whose data directory is the application's, not one that the test has set. */
    public static boolean isTestOnRealData(Environment environment) {
        if (!StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(
                                frame -> frame.getClassName().startsWith("org.springframework.test.context.cache.")))
                || !mayRedirect(environment)) {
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
            return isTestResource(file.getResource());
        }
        if (!(source.getUnderlyingSource() instanceof PropertySource<?> named)) {
            return false;
        }
        Matcher resource = CLASS_PATH_SOURCE.matcher(named.getName());
        return resource.matches()
                ? isTestResource(new ClassPathResource(resource.group(1)))
                : TEST_SOURCES.contains(named.getName());
    }

    private static boolean isTestResource(Resource resource) {
        try {
            // Where Maven and Gradle put test resources.
            return resource.getURL().getPath().matches(".*/(test-classes|resources/test)/.*");
        } catch (IOException e) {
            return false;
        }
    }
}
