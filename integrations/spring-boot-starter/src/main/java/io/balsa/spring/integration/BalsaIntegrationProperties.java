package io.balsa.spring.integration;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The locks of Spring Integration.
 *
 * @param lockTtl For how long the cluster keeps a lock after its process died.
 * @param keyPrefix Comes before the keys of all locks, so that they differ from other locks of the cluster.
 */
@ConfigurationProperties("balsa.integration")
record BalsaIntegrationProperties(
        @DefaultValue("15s") Duration lockTtl,
        @DefaultValue("integration/") String keyPrefix) {}
