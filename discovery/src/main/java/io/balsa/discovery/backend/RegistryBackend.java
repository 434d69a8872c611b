package io.balsa.discovery.backend;

import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The operations that {@link io.balsa.discovery.RegistryDiscovery} needs of a service registry. {@code RegistryDiscovery} adds
 * heartbeats, registration after a loss, local copies, and listeners with their threads, which are the same for all registries.
 *
 * <p>Each future completes within the request timeout of the registry, on any thread, and fails only with a
 * {@link io.balsa.raft.client.RequestException}: {@link io.balsa.raft.client.NotAppliedException} when the request certainly had
 * no effect, {@link io.balsa.raft.client.OutcomeUnknownException} if that is unknown. An invalid request fails with
 * {@link io.balsa.statemachine.session.InvalidRequestException}, which says what to change.
 *
 * <p>Thread-safe. There is at most one request at a time for each registered instance.
 */
public interface RegistryBackend extends AutoCloseable {
    /** The name in messages and thread names, such as {@code native} or {@code redis}. */
    String name();

    /** The features of the registry. Constant. */
    Set<Capability> capabilities();

    /** The longest time that a request takes. */
    Duration requestTimeout();

    /**
     * The longest time between two calls of {@link #renew} for an instance, usually a third of its TTL. Empty if the registry
     * keeps instances without heartbeats while this process lives.
     */
    Optional<Duration> heartbeat();

    /** Registers an instance, or replaces the one with the same service and id. */
    CompletableFuture<Void> register(ServiceInstance instance);

    /**
     * Changes an instance that this process registered. If the registry can tell that another process has it now, the
     * change may wait.
     */
    default CompletableFuture<Void> update(ServiceInstance instance) {
        return register(instance);
    }

    /**
     * Sends a heartbeat for an instance.
     *
     * @param instance as last registered
     * @return false if the registry no longer has it, so that it must be registered again
     */
    CompletableFuture<Boolean> renew(ServiceInstance instance);

    /**
     * Removes an instance, even one of another process.
     *
     * @return whether it was registered
     */
    CompletableFuture<Boolean> deregister(String service, String id);

    /**
     * Removes an instance that this process registered. If another process has registered it since, it stays, if the registry can
     * distinguish them.
     *
     * @param instance as last registered
     * @return whether it was registered
     */
    default CompletableFuture<Boolean> release(ServiceInstance instance) {
        return deregister(instance.name(), instance.id());
    }

    /**
     * Lists instances.
     *
     * @param consistency {@link ReadConsistency#LINEARIZABLE} and {@link ReadConsistency#LEASE} only with
     *     {@link Capability#STRONG_READS}
     */
    CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency);

    /**
     * Lists the names of the services for which {@link #list} returns an instance, in any order. Called only without
     * {@link Capability#WIDE_WATCH}. The default fails with {@link UnsupportedOperationException}.
     */
    default CompletableFuture<Set<String>> serviceNames() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("the registry '" + name() + "' can't list its services"));
    }

    /**
     * Reports the state to a listener until the watch is closed. After a failure, the backend tries again, with growing and
     * random pauses.
     *
     * @param selection more than one service only with {@link Capability#WIDE_WATCH}
     */
    Registration watch(ServiceSelection selection, RegistryListener listener);

    /**
     * Whether {@link #close} removes exactly the instances that this process registered, so that they need not be deregistered
     * one by one.
     */
    default boolean removesInstancesOnClose() {
        return false;
    }

    /**
     * Closes the backend's own threads and connections. Watches were closed before, and instances deregistered unless
     * {@link #removesInstancesOnClose}.
     */
    @Override
    void close();
}
