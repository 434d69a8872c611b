package io.balsa.discovery.balance;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.internal.config.ConfigSections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * One {@link LoadBalancer} and one {@link ServiceClient} per service, all with the same configuration. Each is created when it is first
 * used, and lasts until this object is closed. Thread-safe.
 *
 * <pre>{@code
 * ServiceClients clients = ServiceClients.fromFile(discovery, Path.of("balsa.yaml"));
 * String response = clients.client("orders").call(instance -> post(instance, order));
 * }</pre>
 */
public final class ServiceClients implements AutoCloseable {
    private final ServiceDiscovery discovery;
    private final LoadBalancerConfig balancing;
    private final RetryConfig retry;
    private final Function<String, InstanceFilter> filters;

    // Guarded by this.
    private final Map<String, LoadBalancer> balancers = new HashMap<>();
    private final Map<String, ServiceClient> clients = new HashMap<>();
    private boolean isClosed;

    /** Sends no request yet. */
    public ServiceClients(ServiceDiscovery discovery, LoadBalancerConfig balancing, RetryConfig retry) {
        this(discovery, balancing, retry, service -> InstanceFilter.any());
    }

    /**
     * Calls only the instances that match the filter of their service. Sends no request yet.
     *
     * @param filters called with the name of each service at its first use; returns {@link InstanceFilter#any} for no filter
     */
    public ServiceClients(
            ServiceDiscovery discovery,
            LoadBalancerConfig balancing,
            RetryConfig retry,
            Function<String, InstanceFilter> filters) {
        this.discovery = Objects.requireNonNull(discovery, "discovery");
        this.balancing = Objects.requireNonNull(balancing, "balancing");
        this.retry = Objects.requireNonNull(retry, "retry");
        this.filters = Objects.requireNonNull(filters, "filters");
    }

    /**
     * Reads {@code network.retry} and {@code network.load_balancer} from a file in the format of {@code balsa serve}. Missing keys have their
     * defaults. The other sections, and {@code network.load_balancer.health_check}, configure the nodes, and are not read.
     *
     * @throws IllegalArgumentException if the file is not YAML, or those sections have an unknown key or an invalid value
     * @throws UncheckedIOException if the file can't be read
     * @throws IllegalStateException without {@code org.snakeyaml:snakeyaml-engine} on the class path
     */
    public static ServiceClients fromFile(ServiceDiscovery discovery, Path file) {
        try {
            ConfigSections sections = new ConfigSections(file);
            return new ServiceClients(
                    discovery,
                    LoadBalancerConfig.parse(sections.values("network.load_balancer", "health_check")),
                    RetryConfig.parse(sections.values("network.retry")));
        } catch (IOException e) {
            throw new UncheckedIOException("can't read " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "to read " + file + ", add the dependency org.snakeyaml:snakeyaml-engine", e);
        }
    }

    /**
     * The load balancer of a service. It is shared, so don't close it.
     *
     * @throws IllegalStateException if this object is closed
     */
    public synchronized LoadBalancer balancer(String service) {
        if (isClosed) {
            throw new IllegalStateException("these service clients are closed");
        }
        return balancers.computeIfAbsent(
                service, name -> LoadBalancer.watching(discovery, name, balancing, filters.apply(name)));
    }

    /**
     * The client that calls a service through its {@link #balancer}, with retries. Needs {@code resilience4j-circuitbreaker}.
     *
     * @throws IllegalStateException if this object is closed
     */
    public synchronized ServiceClient client(String service) {
        LoadBalancer balancer = balancer(service);
        return clients.computeIfAbsent(
                service, name -> ServiceClient.over(balancer).withRetry(retry));
    }

    /** The configuration of the load balancers. */
    public LoadBalancerConfig balancing() {
        return balancing;
    }

    /** The configuration of the clients' retries. */
    public RetryConfig retry() {
        return retry;
    }

    /** Closes the load balancers. The discovery stays open. */
    @Override
    public synchronized void close() {
        isClosed = true;
        balancers.values().forEach(LoadBalancer::close);
        balancers.clear();
        clients.clear();
    }
}
