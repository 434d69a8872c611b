package io.balsa.spring.discovery;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.LoadBalancerConfig;
import io.balsa.discovery.balance.LoadBalancingStrategy;
import io.balsa.discovery.balance.RetryConfig;
import io.balsa.discovery.balance.ServiceClients;
import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** The configuration of the {@link ServiceClients} bean. Not a bean itself; the annotation gives IDEs the names. */
@ConfigurationProperties("balsa.network")
record ServiceClientProperties(
        @DefaultValue Retry retry, @DefaultValue Balancing loadBalancer) {
    private static final Log LOG = Log.of(ServiceClientProperties.class);

    /** @throws IllegalArgumentException if a value is out of range */
    static ServiceClients clients(ServiceDiscovery discovery, Environment environment) {
        Binder binder = Binder.get(environment);
        warn(binder, "balsa.network.retry", "max.?attempts|initial.?delay|max.?delay|backoff");
        warn(binder, "balsa.network.load-balancer", "strategy|health.?check\\..+");
        ServiceClientProperties properties = binder.bindOrCreate("balsa.network", ServiceClientProperties.class);
        LoadBalancerConfig balancing = LoadBalancerConfig.defaults()
                .withStrategy(properties.loadBalancer().strategy());
        RetryConfig retry = configOf(properties.retry());
        if (!(balancing.equals(LoadBalancerConfig.defaults()) && retry.equals(RetryConfig.defaults()))
                && ClassUtils.isPresent(
                        "org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients", null)) {
            LOG.warn(
                    "balsa.network.retry and balsa.network.load-balancer apply to calls through the ServiceClients bean."
                            + " For @LoadBalanced clients, configure Spring Cloud LoadBalancer.");
        }
        return new ServiceClients(discovery, balancing, retry, FilterProperties.readLeniently(environment));
    }

    /** Warns of the keys that do not match a regular expression. */
    private static void warn(Binder binder, String section, String known) {
        binder.bind(section, Bindable.mapOf(String.class, String.class)).orElse(Map.of()).keySet().stream()
                .filter(key -> !key.matches("(?i)" + known))
                .forEach(key -> LOG.warn("Balsa has no property {}.{}. Correct its name, or remove it.", section, key));
    }

    private static RetryConfig configOf(Retry retry) {
        Duration maxDelay = retry.maxDelay() != null
                ? retry.maxDelay()
                : Collections.max(
                        List.of(retry.initialDelay(), RetryConfig.defaults().maxDelay()));
        try {
            return new RetryConfig(retry.maxAttempts(), retry.initialDelay(), maxDelay, retry.backoff());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "balsa.network.retry." + e.getMessage().replace('_', '-'), e);
        }
    }

    /**
     * Retries of calls to services.
     *
     * @param maxAttempts The maximum number of attempts of a call, including the first.
     * @param initialDelay The delay before the first retry.
     * @param maxDelay The maximum delay; 2s, or the initial delay if that is longer, unless set.
     * @param backoff The factor by which each delay grows.
     */
    record Retry(
            @DefaultValue("3") int maxAttempts,
            @DefaultValue("50ms") Duration initialDelay,
            Duration maxDelay,
            @DefaultValue("2") double backoff) {}

    /**
     * Load balancing of calls to services.
     *
     * @param strategy How calls are distributed over the instances of a service.
     */
    record Balancing(@DefaultValue("round-robin") LoadBalancingStrategy strategy) {}
}
