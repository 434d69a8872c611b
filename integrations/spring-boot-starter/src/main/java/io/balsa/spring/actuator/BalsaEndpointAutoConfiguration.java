package io.balsa.spring.actuator;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** The endpoint {@code balsa} of the Actuator, and the part of Balsa in {@code info}. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBalsa
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(Session.class)
public class BalsaEndpointAutoConfiguration {

    /** Must be exposed by {@code management.endpoints.web.exposure.include}, like most endpoints. */
    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    BalsaEndpoint balsaEndpoint(Session session, ObjectProvider<CoordinationNode> node) {
        return new BalsaEndpoint(Optional.ofNullable(node.getIfAvailable()), session);
    }

    /** Without the addresses of the members, since many applications show {@code info} without a login. */
    @Bean
    @ConditionalOnEnabledInfoContributor("balsa")
    InfoContributor balsaInfoContributor(Session session, ObjectProvider<CoordinationNode> node) {
        ClusterView cluster = new ClusterView(Optional.ofNullable(node.getIfAvailable()), session);
        return info -> {
            Map<String, Object> summary = cluster.summary();
            summary.remove("members");
            info.withDetail("balsa", summary);
        };
    }
}
