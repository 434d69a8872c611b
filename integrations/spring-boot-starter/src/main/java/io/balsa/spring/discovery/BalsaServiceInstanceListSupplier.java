package io.balsa.spring.discovery;

import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.UpdateListener;
import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Supplies a load balancer from the local copy that the registry's watch keeps current, so each call sees the latest change. Use it as
 * the base of a custom chain, without {@code withCaching()}:
 *
 * <pre>{@code
 * ServiceInstanceListSupplier.builder().withBase(new BalsaServiceInstanceListSupplier(context)).withHints().build(context)
 * }</pre>
 *
 * <p>With several registries, the first one in their order that has instances is used, as in Spring's composite client. The lists of the
 * others are cached, and a registry that fails is skipped. Never blocks. Thread-safe.
 */
public final class BalsaServiceInstanceListSupplier implements ServiceInstanceListSupplier {
    private static final Log LOG = Log.of(BalsaServiceInstanceListSupplier.class);

    /** Spring's defaults. */
    private static final Duration CACHE_TTL = Duration.ofSeconds(35);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Spring caches no empty list. Then each call to a service that has moved here would be a request to its former registry. */
    private static final Duration EMPTY_TTL = Duration.ofSeconds(1);

    private record Source(int order, Mono<List<ServiceInstance>> instances) {}

    private record Converted(List<?> from, List<ServiceInstance> instances) {}

    private final String service;
    private final InstanceFilter filter;
    private final Duration cacheTtl;
    private final Duration timeout;
    private final Flux<List<ServiceInstance>> instances;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private volatile Converted converted = new Converted(List.of(), List.of());

    /** @param context the load balancer's context for one service, which Spring passes to the bean methods of its configuration */
    public BalsaServiceInstanceListSupplier(ApplicationContext context) {
        service = LoadBalancerClientFactory.getName(context.getEnvironment());
        filter = FilterProperties.read(context.getEnvironment()).apply(service);
        Binder properties = Binder.get(context.getEnvironment());
        cacheTtl = properties
                        .bind("spring.cloud.loadbalancer.cache.enabled", Boolean.class)
                        .orElse(true)
                ? properties
                        .bind("spring.cloud.loadbalancer.cache.ttl", Duration.class)
                        .orElse(CACHE_TTL)
                : Duration.ZERO;
        timeout = properties
                .bind("spring.cloud.loadbalancer.service-discovery.timeout", Duration.class)
                .orElse(TIMEOUT);
        List<Source> sources = otherRegistries(context);
        ServiceDiscovery discovery = context.getBean(ServiceDiscovery.class);
        sources.add(new Source(
                context.getBean(BalsaDiscoveryProperties.class).order(),
                orNone(
                        discovery.name(),
                        Mono.fromFuture(() -> discovery.discoverAsync(service))
                                .doOnNext(listed -> keepCopy(discovery))
                                .map(this::convert))));
        sources.sort(Comparator.comparingInt(Source::order));
        Mono<List<ServiceInstance>> first = Mono.empty();
        for (Source source : sources) {
            first = first.switchIfEmpty(source.instances().filter(found -> !found.isEmpty()));
        }
        instances = first.defaultIfEmpty(List.of()).flux();
    }

    /**
     * A local copy without a listener is dropped when it is idle. A service that is seldom called could then not be found during an outage
     * of the registry. Like a load balancer, the watch lasts until the application stops.
     */
    private void keepCopy(ServiceDiscovery discovery) {
        if (isWatching.get() || isWatching.getAndSet(true)) {
            return;
        }
        try {
            discovery.watch(service, new UpdateListener() {
                @Override
                public void onUpdate(ServiceUpdate update) {}

                @Override
                public void onEnd(RequestException cause) {
                    isWatching.set(false);
                }
            });
        } catch (RuntimeException failure) {
            isWatching.set(false);
            throw failure;
        }
    }

    /** Every application has the simple clients. They only read properties, so they need no cache and no other thread. */
    private List<Source> otherRegistries(ApplicationContext context) {
        List<Source> sources = new ArrayList<>();
        for (ReactiveDiscoveryClient client : BeanFactoryUtils.beansOfTypeIncludingAncestors(
                        context, ReactiveDiscoveryClient.class)
                .values()) {
            if (client instanceof SimpleReactiveDiscoveryClient) {
                sources.add(new Source(
                        client.getOrder(),
                        Flux.defer(() -> client.getInstances(service)).collectList()));
            } else if (!(client instanceof ReactiveCompositeDiscoveryClient
                    || client instanceof BalsaReactiveDiscoveryClient)) {
                sources.add(cached(
                        client.getOrder(),
                        client.description(),
                        Flux.defer(() -> client.getInstances(service)).collectList()));
            }
        }
        for (DiscoveryClient client : BeanFactoryUtils.beansOfTypeIncludingAncestors(context, DiscoveryClient.class)
                .values()) {
            if (client instanceof SimpleDiscoveryClient) {
                sources.add(new Source(client.getOrder(), Mono.fromSupplier(() -> client.getInstances(service))));
            } else if (!(client instanceof CompositeDiscoveryClient || client instanceof BalsaDiscoveryClient)) {
                sources.add(cached(
                        client.getOrder(),
                        client.description(),
                        Mono.fromCallable(() -> client.getInstances(service))
                                .subscribeOn(Schedulers.boundedElastic())));
            }
        }
        return sources;
    }

    private Source cached(int order, String registry, Mono<List<ServiceInstance>> request) {
        Duration emptyTtl = cacheTtl.compareTo(EMPTY_TTL) < 0 ? cacheTtl : EMPTY_TTL;
        return new Source(
                order,
                orNone(registry, request.timeout(timeout))
                        .cache(found -> found.isEmpty() ? emptyTtl : cacheTtl, failure -> emptyTtl, () -> emptyTtl));
    }

    private Mono<List<ServiceInstance>> orNone(String registry, Mono<List<ServiceInstance>> request) {
        return request.onErrorResume(failure -> {
            LOG.warn("The registry '{}' did not list the instances of '{}': {}", registry, service, failure.toString());
            return Mono.just(List.of());
        });
    }

    // A local copy returns the same list until an instance changes, so a call does not take time for each instance.
    @SuppressWarnings("ReferenceEquality")
    private List<ServiceInstance> convert(InstanceList list) {
        Converted last = converted;
        if (last.from() != list.instances()) {
            last = new Converted(list.instances(), FoundInstance.callable(list, filter));
            converted = last;
        }
        return last.instances();
    }

    @Override
    public String getServiceId() {
        return service;
    }

    /** Emits the current instances once for each subscription. */
    @Override
    public Flux<List<ServiceInstance>> get() {
        return instances;
    }
}
