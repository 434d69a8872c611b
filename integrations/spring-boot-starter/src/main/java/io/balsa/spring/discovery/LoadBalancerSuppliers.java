package io.balsa.spring.discovery;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Part of the child context that Spring Cloud LoadBalancer creates for each service. It builds the supplier that {@code
 * spring.cloud.loadbalancer.configurations} selects, without Spring's cache. It has no {@code @Configuration}, so that no component scan
 * finds it. Public only because the code that Spring's AOT processing generates refers to it.
 */
public class LoadBalancerSuppliers {
    private static final String PROPERTY = "configurations";

    private static final Map<String, UnaryOperator<ServiceInstanceListSupplierBuilder>> FILTERS = Map.of(
            "default", UnaryOperator.identity(),
            "zone-preference", ServiceInstanceListSupplierBuilder::withZonePreference,
            "weighted", ServiceInstanceListSupplierBuilder::withWeighted,
            "subset", ServiceInstanceListSupplierBuilder::withSubset,
            "same-instance-preference", ServiceInstanceListSupplierBuilder::withSameInstancePreference,
            "request-based-sticky-session", ServiceInstanceListSupplierBuilder::withRequestBasedStickySession);

    /** A fallback, because the application's own default configuration may be read after this one. */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    @Conditional(IsKnown.class)
    ServiceInstanceListSupplier balsaServiceInstanceListSupplier(
            ConfigurableApplicationContext context, BalsaDiscoveryProperties properties, LoadBalancerZoneConfig zone) {
        if (zone.getZone() == null) {
            zone.setZone(properties.metadata().get(ServiceInstance.ZONE));
        }
        return filterOf(context.getEnvironment())
                .orElseThrow()
                .apply(ServiceInstanceListSupplier.builder().withBase(new BalsaServiceInstanceListSupplier(context)))
                .build(context);
    }

    private static Optional<UnaryOperator<ServiceInstanceListSupplierBuilder>> filterOf(Environment environment) {
        if (LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(environment, PROPERTY, "default")) {
            return Optional.of(FILTERS.get("default"));
        }
        return FILTERS.keySet().stream()
                .filter(name ->
                        LoadBalancerEnvironmentPropertyUtils.equalToForClientOrDefault(environment, PROPERTY, name))
                .findAny()
                .map(FILTERS::get);
    }

    /** Other configurations, such as {@code health-check}, stay Spring's own, and read the {@link BalsaDiscoveryClient}. */
    static final class IsKnown implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return filterOf(context.getEnvironment()).isPresent();
        }
    }
}
