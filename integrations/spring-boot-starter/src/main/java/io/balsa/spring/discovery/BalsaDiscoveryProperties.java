package io.balsa.spring.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * The properties of an application that begin with {@code balsa.discovery.}.
 *
 * @param enabled Whether the application uses service discovery; the value of balsa.enabled unless set.
 * @param register Whether the application registers itself. With false it only finds other services.
 * @param host The host by which callers reach this instance; server.address, or else the machine's first address that is not loopback,
 *     unless set.
 * @param port The port by which callers reach this instance; that of the web server unless set.
 * @param instanceId The id of this instance within its service; host:port unless set.
 * @param metadata The metadata of this instance, such as zone and weight.
 * @param healthGroup The Actuator's health group that decides whether this instance gets calls; empty for all health indicators.
 * @param healthInterval How often that group is checked.
 * @param drainTime How long a stopping instance still serves calls after it has left the registry.
 * @param order The position of this registry among several. The first one that has instances of a service is used; those of Spring
 *     Cloud have 0.
 * @param savedLists A file that keeps the last known instances, for a start while the registry is down.
 */
@ConfigurationProperties("balsa.discovery")
public record BalsaDiscoveryProperties(
        Boolean enabled,
        @DefaultValue("true") boolean register,
        String host,
        Integer port,
        String instanceId,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("readiness") String healthGroup,
        @DefaultValue("5s") Duration healthInterval,
        @DefaultValue("2s") Duration drainTime,
        @DefaultValue("1") int order,
        Path savedLists) {
    private static final int MAX_PORT = 65_535;

    /** @throws IllegalArgumentException if a value is out of range */
    public BalsaDiscoveryProperties {
        // An environment variable without a value counts as unset.
        host = StringUtils.hasText(host) ? host : null;
        instanceId = StringUtils.hasText(instanceId) ? instanceId : null;
        if (port != null && (port < 1 || port > MAX_PORT)) {
            throw new IllegalArgumentException("balsa.discovery.port must be from 1 to " + MAX_PORT + ", not " + port);
        }
        if (healthInterval.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "balsa.discovery.health-interval must be at least 1ms, not " + healthInterval);
        }
        if (drainTime.isNegative()) {
            throw new IllegalArgumentException("balsa.discovery.drain-time must be 0s or more, not " + drainTime);
        }
    }
}
