package io.balsa.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/** Spares the tests that enable all auto-configurations the start of libraries that only a few others need. */
public final class WithoutJpaAndSecurity implements AutoConfigurationImportFilter {
    @Override
    public boolean[] match(String[] autoConfigurations, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[autoConfigurations.length];
        for (int i = 0; i < matches.length; i++) {
            matches[i] = !String.valueOf(autoConfigurations[i]).matches(".*\\.(jpa|security|validation)\\..*");
        }
        return matches;
    }
}
