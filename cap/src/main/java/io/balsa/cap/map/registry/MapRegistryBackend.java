package io.balsa.cap.map.registry;

import io.balsa.cap.gossip.Copies;
import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A {@link MapRegistry} for one client. */
final class MapRegistryBackend extends DescribedRegistry {
    private final MapRegistry registry;
    /** Tells this client's heartbeats from those of others. */
    private final long client;

    private final Duration ttl;

    MapRegistryBackend(MapRegistry registry, long client, Duration ttl) {
        super(
                "eventual",
                Set.of(Capability.WIDE_WATCH),
                registry.limits().requestTimeout(),
                Optional.of(RegistryOptions.heartbeat(registry.options().ttl(), ttl)));
        this.registry = registry;
        this.client = client;
        this.ttl = ttl;
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        String service = instance.name();
        String id = instance.id();
        if (service.isEmpty() || id.isEmpty() || service.indexOf('\0') >= 0 || id.indexOf('\0') >= 0) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException(
                            "the instance '" + id + "' of service '" + service
                                    + "' can't be registered: without a quorum, it needs a name and an id, both without U+0000"));
        }
        Optional<String> invalid = registry.refusalOf(instance);
        if (invalid.isPresent()) {
            return CompletableFuture.failedFuture(new InvalidRequestException(invalid.get()));
        }
        AtomicReference<Optional<String>> full = new AtomicReference<>();
        return request(service, id, () -> {
                    full.set(
                            registry.table().has(instance)
                                    ? Optional.empty()
                                    : registry.map().rejectionOfGrowth(true));
                    if (full.get().isPresent()) {
                        return false;
                    }
                    registry.table().register(instance, client);
                    keep(instance);
                    return true;
                })
                .thenAccept(isRegistered -> {
                    if (!isRegistered) {
                        throw new NotAppliedException("the instance '" + id + "' of service '" + service
                                + "' was not registered: the registry is full: "
                                + full.get().orElseThrow());
                    }
                });
    }

    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        return request(instance.name(), instance.id(), () -> {
            boolean isThere = registry.table().renew(instance, client);
            keep(instance);
            return isThere;
        });
    }

    private void keep(ServiceInstance instance) {
        registry.table().keep(instance.name(), instance.id(), client, ttl.toMillis());
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        return request(service, id, () -> registry.table().deregister(service, id));
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        return request(
                instance.name(), instance.id(), () -> registry.table().release(instance.name(), instance.id(), client));
    }

    /** Changes the table on the thread of the maps, and waits until enough nodes know. */
    private CompletableFuture<Boolean> request(String service, String id, BooleanSupplier change) {
        AtomicBoolean result = new AtomicBoolean();
        Copies writes = registry.options().writes();
        String key = ServiceTable.key(service, id);
        return registry.map()
                .execute(key, writes, future -> {
                    long before = registry.map().lastWrite();
                    result.set(change.getAsBoolean());
                    registry.tell();
                    // Most heartbeats change nothing.
                    boolean isWritten = registry.map().lastWrite() != before;
                    registry.map().confirm(key, isWritten ? writes : Copies.ONE, future);
                })
                .thenApply(done -> result.get());
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        if (consistency == ReadConsistency.LINEARIZABLE || consistency == ReadConsistency.LEASE) {
            return CompletableFuture.failedFuture(
                    new NotAppliedException(
                            "a registry that goes on without a quorum has no linearizable reads; use one that is kept by Raft"));
        }
        long index = registry.index();
        return CompletableFuture.completedFuture(InstanceList.of(registry.list(selection), index));
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        RegistryWatch watch = new RegistryWatch(registry, selection, listener);
        registry.add(watch);
        return watch;
    }

    @Override
    public void close() {}
}
