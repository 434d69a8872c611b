package io.balsa.spring.discovery;

import io.balsa.discovery.ServiceDiscovery;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/**
 * Implements Spring Cloud's interfaces for discovery and registration.
 *
 * <p>Spring Cloud injects a single registry, registration and auto-registration, and fails to start with two. These beans are fallbacks,
 * so an application can have a second registry.
 */
@AutoConfiguration(
        after = BalsaDiscoveryAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnBalsaDiscovery
@ConditionalOnClass({ServiceDiscovery.class, DiscoveryClient.class})
@ConditionalOnDiscoveryEnabled
@ConditionalOnSingleCandidate(ServiceDiscovery.class)
public class BalsaSpringCloudAutoConfiguration {

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
    BalsaDiscoveryClient balsaDiscoveryClient(
            ServiceDiscovery discovery, BalsaDiscoveryProperties properties, Environment environment) {
        return new BalsaDiscoveryClient(discovery, properties.order(), FilterProperties.read(environment));
    }

    @Bean
    @Fallback
    BalsaServiceRegistry balsaServiceRegistry(ServiceDiscovery discovery) {
        return new BalsaServiceRegistry(discovery);
    }

    @Bean
    @Lazy(false)
    HeartbeatEvents balsaHeartbeatEvents(ServiceDiscovery discovery, ApplicationContext context) {
        return new HeartbeatEvents(discovery, context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(
            name = {"balsa.discovery.register", "spring.cloud.service-registry.auto-registration.enabled"},
            matchIfMissing = true)
    static class Registering {
        @Bean
        @Fallback
        BalsaRegistration balsaRegistration(BalsaDiscoveryProperties properties, Environment environment) {
            return new BalsaRegistration(properties, environment);
        }

        @Bean
        @Fallback
        ApplicationRegistration balsaAutoServiceRegistration(
                BalsaServiceRegistry registry,
                BalsaRegistration registration,
                BalsaDiscoveryProperties properties,
                ApplicationContext context) {
            return new ApplicationRegistration(registry, registration, properties, context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Flux.class)
    @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    static class Reactive {
        @Bean
        BalsaReactiveDiscoveryClient balsaReactiveDiscoveryClient(
                ServiceDiscovery discovery, BalsaDiscoveryProperties properties, Environment environment) {
            return new BalsaReactiveDiscoveryClient(discovery, properties.order(), FilterProperties.read(environment));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerClients.class)
    @LoadBalancerClients(defaultConfiguration = LoadBalancerSuppliers.class)
    static class LoadBalancing {}
}
