package io.balsa.cap;

import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.UnsupportedCapabilityException;
import io.balsa.discovery.UpdateListener;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.ServiceWatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.Stream;

/**
 * Keeps each service in one of two registries, as its {@linkplain StrategyRules strategy} asks for: in the replicated log, or in a map that
 * each part of a cluster can write. All processes that use a service need the same rules.
 *
 * <p>It watches one service at a time. {@link #supports} tells what both registries can do; a service in the log can do more. Thread-safe.
 */
public final class CapDiscovery implements ServiceDiscovery {
    private static final String NAME = "cap";

    private final StrategyRules rules;
    private final ServiceDiscovery consistent;
    private final ServiceDiscovery available;

    /**
     * Joins two registries.
     *
     * @param rules such as {@link CapOptions#rules}
     * @param consistent for services with the strategy {@code cp} or {@code ca}, such as {@link io.balsa.discovery.NativeDiscovery}; closed
     *     with this
     * @param available for services with the strategy {@code ap}, such as one over a {@link io.balsa.cap.map.registry.MapRegistry}; closed
     *     with this
     */
    public CapDiscovery(StrategyRules rules, ServiceDiscovery consistent, ServiceDiscovery available) {
        this.rules = Objects.requireNonNull(rules, "rules");
        this.consistent = Objects.requireNonNull(consistent, "consistent");
        this.available = Objects.requireNonNull(available, "available");
    }

    private ServiceDiscovery of(String service) {
        return rules.strategyOf(ResourceKind.SERVICE, service) == CapStrategy.AP ? available : consistent;
    }

    private ServiceDiscovery of(ServiceSelection selection) {
        if (selection.kind() != ServiceSelection.Kind.SERVICE) {
            throw new UnsupportedCapabilityException(NAME, Capability.WIDE_WATCH);
        }
        return of(selection.text());
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean supports(Capability capability) {
        return capability != Capability.WIDE_WATCH && consistent.supports(capability) && available.supports(capability);
    }

    @Override
    public void register(ServiceInstance instance) {
        of(instance.name()).register(instance);
    }

    @Override
    public CompletableFuture<Void> registerAsync(ServiceInstance instance) {
        return of(instance.name()).registerAsync(instance);
    }

    @Override
    public CompletableFuture<Void> updateAsync(ServiceInstance instance) {
        return of(instance.name()).updateAsync(instance);
    }

    @Override
    public boolean deregister(String service, String id) {
        return of(service).deregister(service, id);
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String service, String id) {
        return of(service).deregisterAsync(service, id);
    }

    @Override
    public InstanceList discover(String service) {
        return of(service).discover(service);
    }

    @Override
    public CompletableFuture<InstanceList> discoverAsync(String service) {
        return of(service).discoverAsync(service);
    }

    @Override
    public InstanceList discover(String service, ReadConsistency consistency) {
        return of(service).discover(service, consistency);
    }

    @Override
    public CompletableFuture<InstanceList> discoverAsync(String service, ReadConsistency consistency) {
        return of(service).discoverAsync(service, consistency);
    }

    @Override
    public List<String> serviceNames() {
        return joined(consistent.serviceNames(), available.serviceNames());
    }

    @Override
    public CompletableFuture<List<String>> serviceNamesAsync() {
        return consistent.serviceNamesAsync().thenCombine(available.serviceNamesAsync(), this::joined);
    }

    /** Leaves out a service that is in another registry than its rule says, since {@link #discover} does not find it there. */
    // The registries are compared by identity.
    @SuppressWarnings("ReferenceEquality")
    private List<String> joined(List<String> ofConsistent, List<String> ofAvailable) {
        return Stream.concat(
                        ofConsistent.stream().filter(service -> of(service) == consistent),
                        ofAvailable.stream().filter(service -> of(service) == available))
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public ServiceWatch watch(ServiceSelection selection, UpdateListener listener) {
        return of(selection).watch(selection, listener);
    }

    @Override
    public Flow.Publisher<ServiceUpdate> publisher(ServiceSelection selection) {
        return of(selection).publisher(selection);
    }

    @Override
    public Optional<ServiceStatus> healthCheck(String service, String id) {
        return of(service).healthCheck(service, id);
    }

    @Override
    public CompletableFuture<Optional<ServiceStatus>> healthCheckAsync(String service, String id) {
        return of(service).healthCheckAsync(service, id);
    }

    @Override
    public void close() {
        try {
            consistent.close();
        } finally {
            available.close();
        }
    }
}
