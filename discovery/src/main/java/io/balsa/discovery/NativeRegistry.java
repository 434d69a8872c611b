package io.balsa.discovery;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The registry of a Balsa cluster. Its session keeps instances registered, and registers them again after a loss. */
final class NativeRegistry extends DescribedRegistry {
    private record Key(String service, String id) {}

    private final Services services;
    /** The log index of each registration. */
    private final Map<Key, Long> registered = new ConcurrentHashMap<>();

    NativeRegistry(Session session) {
        super(
                "native",
                Set.of(
                        Capability.STRONG_READS,
                        Capability.EVERY_CHANGE,
                        Capability.WIDE_WATCH,
                        Capability.ACTIVE_CHECKS),
                session.options().requestTimeout(),
                Optional.empty());
        this.services = session.services();
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        return services.registerAsync(instance)
                .thenAccept(index -> registered.put(new Key(instance.name(), instance.id()), index));
    }

    @Override
    public CompletableFuture<Void> update(ServiceInstance instance) {
        return services.updateAsync(instance).thenAccept(isWritten -> {});
    }

    /** Called only by health checks, because the session keeps instances registered. */
    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        return list(ServiceSelection.service(instance.name()), ReadConsistency.LINEARIZABLE)
                .thenApply(list ->
                        list.instances().stream().anyMatch(listed -> listed.id().equals(instance.id())));
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        return services.deregisterAsync(service, id);
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        Long index = registered.remove(new Key(instance.name(), instance.id()));
        return index == null
                ? deregister(instance.name(), instance.id())
                : services.deregisterAsync(instance.name(), instance.id(), index);
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        return services.discoverAsync(nameOf(selection), consistency).thenApply(list -> selected(selection, list));
    }

    /** The cluster can list one service or all services. For a prefix, this class filters the list of all. */
    private static String nameOf(ServiceSelection selection) {
        return selection.kind() == ServiceSelection.Kind.SERVICE ? selection.text() : Services.ALL;
    }

    private static InstanceList selected(ServiceSelection selection, ServiceList list) {
        List<ServiceInstance> instances = list.services().stream()
                .map(NativeRegistry::asItIs)
                .filter(instance -> selection.includes(instance.name()))
                .toList();
        return InstanceList.of(instances, list.index());
    }

    /** The instance with its effective status, which may come from a health check of the cluster. */
    private static ServiceInstance asItIs(RegisteredService service) {
        return service.instance().withStatus(service.status());
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        ServiceWatch watch = services.watch(nameOf(selection), new ServiceListener() {
            @Override
            public void onList(ServiceList list) {
                listener.listed(selected(selection, list));
            }

            @Override
            public void onEvent(ServiceEvent event) {
                ServiceInstance instance = asItIs(event.service());
                if (selection.includes(instance.name())) {
                    listener.changed(new Changed(kindOf(event), instance, event.index()));
                }
            }

            @Override
            public void onUnchanged(Duration ago) {
                listener.unchanged(ago);
            }

            @Override
            public void onEnd(RequestException cause) {
                listener.ended(cause);
            }
        });
        return watch::close;
    }

    private static Kind kindOf(ServiceEvent event) {
        return switch (event.kind()) {
            case REGISTERED -> Kind.ADDED;
            case UPDATED -> Kind.UPDATED;
            case DEREGISTERED, EXPIRED -> Kind.REMOVED;
        };
    }

    /** Leaves the session open, because it belongs to the application. */
    @Override
    public void close() {}
}
