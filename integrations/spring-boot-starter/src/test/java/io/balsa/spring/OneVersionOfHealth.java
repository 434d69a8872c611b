package io.balsa.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/**
 * The starter is compiled with the health of both Spring Boot 3.5 and 4, and no application has both. This leaves out the
 * auto-configurations of the latter, so that tests may enable all others.
 */
public final class OneVersionOfHealth implements AutoConfigurationImportFilter {
    private static final boolean HAS_FORMER =
            ClassUtils.isPresent("org.springframework.boot.actuate.health.HealthIndicator", null);

    @Override
    public boolean[] match(String[] autoConfigurations, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[autoConfigurations.length];
        for (int i = 0; i < matches.length; i++) {
            String name = autoConfigurations[i];
            matches[i] = name == null || !HAS_FORMER || !name.startsWith("org.springframework.boot.health.");
        }
        return matches;
    }
}
