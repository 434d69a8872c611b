package io.balsa.spring.internal.startup;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Rejects a Spring Boot that is too old, where the starter would lack its health checks or fail to link later. */
final class BootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    /** After the configuration files are read, and before an import from Balsa starts a node. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 11;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        String version = SpringBootVersion.getVersion();
        if (version.startsWith("3.") && event.getEnvironment().getProperty("balsa.enabled", Boolean.class, true)) {
            throw new StartFailure(
                    "balsa-spring-boot-starter needs Spring Boot 4, but this application has " + version + ".",
                    "Upgrade Spring Boot. Until then, keep the starter that you had, or replace it with balsa-lock.");
        }
    }
}
