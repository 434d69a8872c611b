package io.balsa.spring.actuator;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** The health of Balsa, also for the probes of Kubernetes; see {@link ProbeGroups}. */
@AutoConfiguration(
        after = BalsaAutoConfiguration.class,
        afterName =
                "org.springframework.boot.health.autoconfigure.actuate.endpoint.AvailabilityProbesAutoConfiguration")
@ConditionalOnBalsa
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(Session.class)
@ConditionalOnEnabledHealthIndicator("balsa")
public class BalsaHealthAutoConfiguration {

    /** Up while the cluster can be used. */
    @Bean
    HealthIndicator balsaHealthIndicator(Session session, ObjectProvider<CoordinationNode> node) {
        ClusterView cluster = new ClusterView(Optional.ofNullable(node.getIfAvailable()), session);
        return () -> health(cluster.obstacle(), cluster.summary());
    }

    /** Up unless the application's own node has halted. Only a restart helps then. */
    @Bean
    HealthIndicator balsaNodeHealthIndicator(Session session, ObjectProvider<CoordinationNode> node) {
        ClusterView cluster = new ClusterView(Optional.ofNullable(node.getIfAvailable()), session);
        return () -> health(cluster.halt(), Map.of());
    }

    private static Health health(Optional<String> obstacle, Map<String, Object> details) {
        Health.Builder health = obstacle.map(reason -> Health.down().withDetail("reason", reason))
                .orElseGet(Health::up);
        details.forEach(health::withDetail);
        return health.build();
    }

    /** Adds both indicators to the groups of the probes. */
    @Bean
    HealthEndpointGroupsPostProcessor balsaProbeGroups(Environment environment) {
        return groups -> new ProbeGroups(groups, Binder.get(environment));
    }
}
