package io.balsa.spring.discovery;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.InstanceFilter;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Like {@link BalsaDiscoveryClient}, and never blocks. Thread-safe. */
public final class BalsaReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceDiscovery discovery;
    private final int order;
    private final Function<String, InstanceFilter> filters;
    private final UnlistedServices unlisted = new UnlistedServices();

    BalsaReactiveDiscoveryClient(ServiceDiscovery discovery, int order, Function<String, InstanceFilter> filters) {
        this.discovery = discovery;
        this.order = order;
        this.filters = filters;
    }

    @Override
    public String description() {
        return "Balsa reactive discovery client (" + discovery.name() + ")";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Mono.fromFuture(() -> discovery.discoverAsync(serviceId))
                .flatMapIterable(list -> FoundInstance.callable(list, filters.apply(serviceId)));
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(discovery::serviceNamesAsync)
                .onErrorResume(UnlistedServices::isPermanent, failure -> Mono.just(unlisted.none(failure)))
                .flatMapIterable(names -> names);
    }

    /** Does nothing, like {@link BalsaDiscoveryClient#probe}. */
    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.empty();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
