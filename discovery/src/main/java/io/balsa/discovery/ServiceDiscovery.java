package io.balsa.discovery;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.ServiceWatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Finds services in a registry, and registers them.
 *
 * <p>A registered instance stays registered while this object is open and the process lives: heartbeats are sent, and an instance
 * that the registry has lost is registered again. When the process dies, the registry removes the instance after its TTL.
 *
 * <p>Each blocking call is bounded by the request timeout of its registry. It throws a {@link RequestException}, whose type says
 * whether the request may have taken effect, or {@link IllegalArgumentException} for invalid arguments. The future of each
 * {@code …Async} method completes on a thread that may block.
 *
 * <p>Thread-safe. Use one object for each process and registry.
 */
public interface ServiceDiscovery extends AutoCloseable {
    /** The name of the registry's kind, such as {@code native} or {@code consul}. */
    String name();

    /** Whether the registry has a feature. */
    boolean supports(Capability capability);

    /** Registers an instance, or replaces the registered one with the same service and id. Returns when the registry has it. */
    void register(ServiceInstance instance);

    /** Like {@link #register}. */
    CompletableFuture<Void> registerAsync(ServiceInstance instance);

    /**
     * Changes an instance that this process has registered, or else registers it. In Balsa's own registry, a change
     * takes nothing from another process that has registered the same id since. It does not bring back an instance
     * that an operator has removed either, once the session has learned of that, which takes about 6 s at most. In
     * other registries it is the same as {@link #register}.
     */
    default CompletableFuture<Void> updateAsync(ServiceInstance instance) {
        return registerAsync(instance);
    }

    /**
     * Removes an instance. If this process registered it, and another process has registered it since, it stays.
     *
     * <p>An instance that another process keeps registered may come back with its next heartbeat; in Balsa's own registry it does
     * not. To take an instance out of service while it runs, give it the {@linkplain ServiceInstance#withWeight weight} 0.
     *
     * @return whether it was registered
     */
    boolean deregister(String service, String id);

    /** Like {@link #deregister}. */
    CompletableFuture<Boolean> deregisterAsync(String service, String id);

    /**
     * Lists the instances of a service, from a local copy that a watch keeps up to date. Only the first call for a service waits
     * for the registry. While the registry can't be reached, the copy still answers; {@link InstanceList#age} returns its age.
     *
     * @throws RequestException if no list is known yet and the registry can't be reached
     * @throws io.balsa.raft.client.AccessDeniedException if no list is known yet and the user of a Balsa cluster may not read the service
     */
    InstanceList discover(String service);

    /** Like {@link #discover(String)}. */
    CompletableFuture<InstanceList> discoverAsync(String service);

    /**
     * Lists the instances of a service by a request to the registry.
     *
     * @throws UnsupportedCapabilityException for a linearizable read without {@link Capability#STRONG_READS}
     */
    InstanceList discover(String service, ReadConsistency consistency);

    /** Like {@link #discover(String, ReadConsistency)}. */
    CompletableFuture<InstanceList> discoverAsync(String service, ReadConsistency consistency);

    /**
     * Lists the names of the services that have an instance, healthy or not, in ascending order. With {@link Capability#WIDE_WATCH}
     * they come from a local copy of all services, as in {@link #discover(String)}. Otherwise each call asks the registry.
     *
     * @throws io.balsa.raft.client.AccessDeniedException if the user of a Balsa cluster may not read all services
     * @throws UnsupportedOperationException if the registry can't list its services; those that come with Balsa can
     */
    default List<String> serviceNames() {
        throw new UnsupportedOperationException("the registry '" + name() + "' can't list its services");
    }

    /** Like {@link #serviceNames}. */
    default CompletableFuture<List<String>> serviceNamesAsync() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("the registry '" + name() + "' can't list its services"));
    }

    /** Reports the instances of a service to a listener, and then every change, until the watch is closed. */
    default ServiceWatch watch(String service, UpdateListener listener) {
        return watch(ServiceSelection.service(service), listener);
    }

    /**
     * Reports the instances of some services to a listener, and then every change, until the watch is closed.
     *
     * @throws UnsupportedCapabilityException for more than one service, without {@link Capability#WIDE_WATCH}
     */
    ServiceWatch watch(ServiceSelection selection, UpdateListener listener);

    /**
     * Publishes the same updates for reactive subscribers. Each subscription starts with a list. A subscriber that requests too
     * few updates gets the newest list instead of the missed changes.
     *
     * @throws UnsupportedCapabilityException for more than one service, without {@link Capability#WIDE_WATCH}
     */
    Flow.Publisher<ServiceUpdate> publisher(ServiceSelection selection);

    /**
     * Returns the status of an instance in the registry. If this process registered it, a heartbeat is sent first, and a lost
     * instance is registered again.
     *
     * @return empty if the instance is not registered
     */
    Optional<ServiceStatus> healthCheck(String service, String id);

    /** Like {@link #healthCheck}. */
    CompletableFuture<Optional<ServiceStatus>> healthCheckAsync(String service, String id);

    /**
     * Ends all watches and removes the instances that this process registered. If the registry can't be reached within the
     * request timeout, it removes them after their TTL. A second call does nothing.
     */
    @Override
    void close();
}
