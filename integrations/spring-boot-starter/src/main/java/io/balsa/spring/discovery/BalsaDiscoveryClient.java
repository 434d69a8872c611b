package io.balsa.spring.discovery;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.InstanceFilter;
import java.util.List;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Finds instances in the local copies of a {@link ServiceDiscovery}, except unhealthy ones, those with the weight 0, and those that
 * {@code balsa.discovery.filters} excludes. Only the first call for a service waits for the registry, and throws a
 * {@link io.balsa.raft.client.RequestException} if it does not respond. Thread-safe.
 */
public final class BalsaDiscoveryClient implements DiscoveryClient {
    private final ServiceDiscovery discovery;
    private final int order;
    private final Function<String, InstanceFilter> filters;
    private final UnlistedServices unlisted = new UnlistedServices();

    BalsaDiscoveryClient(ServiceDiscovery discovery, int order, Function<String, InstanceFilter> filters) {
        this.discovery = discovery;
        this.order = order;
        this.filters = filters;
    }

    @Override
    public String description() {
        return "Balsa discovery client (" + discovery.name() + ")";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return FoundInstance.callable(discovery.discover(serviceId), filters.apply(serviceId));
    }

    /** Empty, with one warning, for a user who may not read all services. */
    @Override
    public List<String> getServices() {
        try {
            return discovery.serviceNames();
        } catch (RuntimeException failure) {
            if (UnlistedServices.isPermanent(failure)) {
                return unlisted.none(failure);
            }
            throw failure;
        }
    }

    /** Does nothing: the local copies outlast an outage. */
    @Override
    public void probe() {}

    @Override
    public int getOrder() {
        return order;
    }
}
