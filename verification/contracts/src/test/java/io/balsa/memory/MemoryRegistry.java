package io.balsa.memory;

import io.balsa.discovery.Capability;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** A registry of services in memory: the least that an author writes for the registry of another product. */
class MemoryRegistry extends MemoryServer<ServiceDiscovery, DiscoveryOptions> {
    private static final Duration TTL = Duration.ofSeconds(6);

    private record Key(String service, String id) {}

    private record Registered(ServiceInstance instance, Line owner, long endNanos) {}

    // Only the server's thread uses these.
    private final Map<Key, Registered> all = new HashMap<>();
    private final List<Changed> changes = new ArrayList<>();

    private void changed(Kind kind, ServiceInstance instance) {
        changes.add(new Changed(kind, instance, changes.size() + 1L));
    }

    private boolean remove(Predicate<Registered> isOver) {
        List<Registered> removed = all.values().stream().filter(isOver).toList();
        all.values().removeAll(removed);
        removed.forEach(each -> changed(Kind.REMOVED, each.instance()));
        return !removed.isEmpty();
    }

    private void removeLate() {
        remove(each -> each.endNanos() - System.nanoTime() <= 0);
    }

    boolean removeAllOf(Line client) {
        return remove(each -> each.owner() == client);
    }

    InstanceList list(ServiceSelection selection) {
        removeLate();
        List<ServiceInstance> selected = all.values().stream()
                .map(Registered::instance)
                .filter(instance -> selection.includes(instance.name()))
                .toList();
        return InstanceList.of(selected, changes.size());
    }

    /**
     * Tells a listener what has changed.
     *
     * @param known how many changes it knows; -1 before the first list
     * @return how many it knows now
     */
    private int tell(ServiceSelection selection, RegistryListener listener, int known) {
        removeLate();
        if (known < 0) {
            listener.listed(list(selection));
        } else {
            changes.subList(known, changes.size()).stream()
                    .filter(change -> selection.includes(change.instance().name()))
                    .forEach(listener::changed);
        }
        return changes.size();
    }

    /** The requests of one client. */
    private final class Client extends DescribedRegistry {
        private final Line line = new Line();

        Client() {
            super(
                    "memory",
                    Set.of(Capability.STRONG_READS, Capability.EVERY_CHANGE, Capability.WIDE_WATCH),
                    Duration.ofSeconds(10),
                    Optional.of(TTL.dividedBy(3)));
        }

        private Registered registered(ServiceInstance instance) {
            return new Registered(instance, line, System.nanoTime() + TTL.toNanos());
        }

        @Override
        public CompletableFuture<Void> register(ServiceInstance instance) {
            if (instance.name().isEmpty()) {
                return CompletableFuture.failedFuture(new InvalidRequestException("the service's name is empty"));
            }
            return line.ask(() -> {
                Registered before = all.put(new Key(instance.name(), instance.id()), registered(instance));
                changed(before == null ? Kind.ADDED : Kind.UPDATED, instance);
                return null;
            });
        }

        @Override
        public CompletableFuture<Boolean> renew(ServiceInstance instance) {
            return line.ask(() -> {
                removeLate();
                // Another client may have registered it since.
                return all.computeIfPresent(
                                new Key(instance.name(), instance.id()),
                                (key, present) -> present.owner() == line ? registered(instance) : present)
                        != null;
            });
        }

        @Override
        public CompletableFuture<Boolean> deregister(String service, String id) {
            return line.ask(() -> remove(each -> each.instance().name().equals(service)
                    && each.instance().id().equals(id)));
        }

        @Override
        public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
            return line.ask(() -> MemoryRegistry.this.list(selection));
        }

        @Override
        public Registration watch(ServiceSelection selection, RegistryListener listener) {
            AtomicBoolean isClosed = new AtomicBoolean();
            follow(selection, listener, isClosed, -1);
            return () -> isClosed.set(true);
        }

        private void follow(ServiceSelection selection, RegistryListener listener, AtomicBoolean isClosed, int known) {
            if (isClosed.get()) {
                return;
            }
            Object unused = line.ask(() -> tell(selection, listener, known)).whenComplete((told, failure) -> {
                if (failure != null) {
                    listener.failed((RequestException) failure);
                }
                line.later(() -> follow(selection, listener, isClosed, failure == null ? told : known));
            });
        }

        @Override
        public boolean removesInstancesOnClose() {
            return true;
        }

        @Override
        public void close() {
            Object unused = line.ask(() -> removeAllOf(line));
        }
    }

    @Override
    public ServiceDiscovery open(DiscoveryOptions options) {
        Client client = new Client();
        return connected(RegistryDiscovery.over(client, options), client.line);
    }
}
