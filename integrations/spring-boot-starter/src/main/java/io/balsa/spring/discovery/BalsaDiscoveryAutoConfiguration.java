package io.balsa.spring.discovery;

import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.ServiceClients;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.statemachine.session.Session;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Creates the {@link ServiceDiscovery} bean of an application that has {@code balsa-discovery}. It needs no Spring Cloud. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBalsaDiscovery
@ConditionalOnClass(ServiceDiscovery.class)
@EnableConfigurationProperties(BalsaDiscoveryProperties.class)
public class BalsaDiscoveryAutoConfiguration {

    /** The cluster's own registry, unless the application has a bean for another one. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    @ConditionalOnBean(Session.class)
    ServiceDiscovery balsaServiceDiscovery(Session session, BalsaDiscoveryProperties properties) {
        DiscoveryOptions options = DiscoveryOptions.defaults();
        return NativeDiscovery.on(
                session, properties.savedLists() == null ? options : options.withSavedLists(properties.savedLists()));
    }

    @Bean
    SmartInitializingSingleton balsaFilterCheck(Environment environment) {
        return () -> FilterProperties.warnOfNumbers(environment);
    }

    /** Calls services as {@code balsa.discovery.filters}, {@code balsa.network.retry} and {@code balsa.network.load-balancer} say. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(ServiceDiscovery.class)
    ServiceClients balsaServiceClients(ServiceDiscovery discovery, Environment environment) {
        return ServiceClientProperties.clients(discovery, environment);
    }
}
