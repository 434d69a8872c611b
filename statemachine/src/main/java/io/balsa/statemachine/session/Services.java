package io.balsa.statemachine.session;

import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The service registry of the cluster. */
public interface Services {
    /** Stands for all services in the methods that take the name of a service. */
    String ALL = "";

    /**
     * Registers an instance until this session ends. It replaces an earlier registration, also one of another session.
     * That one returns within seconds after this one has ended, if its session still lives, and unless an operator has
     * deregistered the instance.
     *
     * @return the log index of the registration
     * @throws InvalidRequestException if the address is empty, or the metadata has an invalid health check
     * @throws io.balsa.raft.client.NotAppliedException also if the instance asks for a health check, and this is the
     *     session of an embedded voter whose process has no {@code HealthChecker}
     */
    long register(ServiceInstance instance);

    /** Like {@link #register}. */
    CompletableFuture<Long> registerAsync(ServiceInstance instance);

    /**
     * Changes an instance that this session has registered. Unlike {@link #register}, it takes nothing from another
     * session that has registered the same instance since: the change is kept, and written when the registration
     * returns. It has no effect once this session has learned that the instance was deregistered. The index that {@code
     * register} returned stays valid for {@link #deregister(String, String, long)}.
     *
     * @return whether the cluster has the change now
     */
    default CompletableFuture<Boolean> updateAsync(ServiceInstance instance) {
        return registerAsync(instance).thenApply(index -> true);
    }

    /**
     * Reports the status of a registered instance, with at most one write in each interval.
     *
     * @param instance the instance as this session has registered it
     * @param interval the shortest time between two writes
     */
    ServiceHealth health(ServiceInstance instance, Duration interval);

    /**
     * Removes an instance, also one of another session.
     *
     * @return whether it was registered
     */
    boolean deregister(String name, String id);

    /** Like {@link #deregister(String, String)}. */
    CompletableFuture<Boolean> deregisterAsync(String name, String id);

    /**
     * Removes an instance, unless it was registered again meanwhile.
     *
     * @param registrationIndex the result of {@link #register}
     * @return whether it was removed
     */
    boolean deregister(String name, String id, long registrationIndex);

    /** Like {@link #deregister(String, String, long)}. */
    CompletableFuture<Boolean> deregisterAsync(String name, String id, long registrationIndex);

    /**
     * Reports the result of a health check. While the check fails, the instance is listed as unhealthy.
     *
     * @param registrationIndex the registration that was checked; a later registration is not changed
     * @return whether this registration still exists
     */
    default CompletableFuture<Boolean> reportCheckAsync(
            String name, String id, long registrationIndex, boolean isFailing) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("these services take no health checks"));
    }

    /**
     * Like {@link #reportCheckAsync(String, String, long, boolean)}, with the {@linkplain RegisteredService#checkReason reason} of a failure.
     *
     * @param reason only its first 128 characters are kept, and none while a member of the cluster has an older version
     */
    default CompletableFuture<Boolean> reportCheckAsync(
            String name, String id, long registrationIndex, boolean isFailing, String reason) {
        return reportCheckAsync(name, id, registrationIndex, isFailing);
    }

    /** Lists the instances of a service, or of {@link #ALL}, linearizably. */
    ServiceList discover(String name);

    /** Lists the instances of a service, or of {@link #ALL}. */
    ServiceList discover(String name, ReadConsistency consistency);

    /** Like {@link #discover(String, ReadConsistency)}. */
    CompletableFuture<ServiceList> discoverAsync(String name, ReadConsistency consistency);

    /**
     * Calls a listener with the instances of a service, or of {@link #ALL}, and then with each change, until the watch is
     * closed.
     */
    ServiceWatch watch(String name, ServiceListener listener);

    /**
     * Continues an earlier watch of this or another session: calls a listener with each change after a log index.
     *
     * @param afterIndex the {@link ServiceWatch#index()} of the earlier watch
     */
    ServiceWatch watchFrom(String name, long afterIndex, ServiceListener listener);
}
