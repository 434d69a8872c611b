package io.balsa.server.command.services;

import io.balsa.cap.CapClient;
import io.balsa.cap.CapClient.ServiceStrategies;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.UpdateListener;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.command.connection.Cluster;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * The services that need no quorum, for the commands of {@link ServiceCommand}. The nodes say which services these are. The instances
 * have no session and no log index.
 */
final class AvailableServices implements AutoCloseable {
    private static final Comparator<RegisteredService> ORDER = Comparator.comparing(
                    (RegisteredService service) -> service.instance().name())
            .thenComparing(service -> service.instance().id());

    private final CapClient client;
    private final ServiceStrategies strategies;

    private AvailableServices(CapClient client, ServiceStrategies strategies) {
        this.client = client;
        this.strategies = strategies;
    }

    /**
     * Asks the nodes whether a service needs a quorum.
     *
     * @param name empty for all services
     */
    static AvailableServices of(Cluster cluster, String name) {
        CapClient client = cluster.available();
        try {
            return new AvailableServices(client, Cluster.await(client.strategiesOf(name)));
        } catch (RequestException failure) {
            client.close();
            throw failure instanceof NotAppliedException unreachable && !(failure instanceof AccessDeniedException)
                    ? Cluster.explained(unanswered(name, unreachable))
                    : failure;
        }
    }

    private static NotAppliedException unanswered(String name, NotAppliedException unreachable) {
        String what = name.isEmpty() ? "the services" : "service '" + name + "'";
        NotAppliedException failure =
                new NotAppliedException("no node answered about " + what + ": " + unreachable.getMessage());
        failure.initCause(unreachable);
        return failure;
    }

    /** Whether some of the services need no quorum. */
    boolean exist() {
        return strategies.isAvailable();
    }

    /** Whether the replicated log keeps some of the services. */
    boolean haveOthers() {
        return strategies.isConsistent();
    }

    private static ServiceSelection selection(String name) {
        return name.isEmpty() ? ServiceSelection.all() : ServiceSelection.service(name);
    }

    private static RegisteredService registered(ServiceInstance instance) {
        return new RegisteredService(instance, 0, 0, false, "");
    }

    /**
     * The instances of a service, or of all services.
     *
     * @param others reads the instances that the replicated log keeps, if there can be any
     */
    ServiceList list(String name, Supplier<ServiceList> others) {
        if (!exist()) {
            return others.get();
        }
        List<RegisteredService> all = new ArrayList<>();
        Cluster.await(client.registry().list(selection(name), ReadConsistency.LOCAL))
                .instances()
                .forEach(instance -> all.add(registered(instance)));
        long index = 0;
        if (haveOthers()) {
            ServiceList consistent = others.get();
            all.addAll(consistent.services());
            index = consistent.index();
        }
        all.sort(ORDER);
        return new ServiceList(all, index);
    }

    /** Removes an instance, whichever client registered it. Returns false if it was not registered. */
    boolean deregister(String name, String id) {
        return Cluster.await(client.registry().deregister(name, id));
    }

    /**
     * Opens service discovery, which keeps instances registered until it is closed.
     *
     * @param ttl after which time without heartbeats they end
     */
    ServiceDiscovery discovery(Duration ttl) {
        return RegistryDiscovery.over(client.registry(ttl), DiscoveryOptions.defaults());
    }

    /** Reports the instances and then each change, until the watch is closed. */
    ServiceWatch watch(String name, ServiceListener listener) {
        ServiceDiscovery discovery = discovery(RegistryOptions.DEFAULT.ttl());
        ServiceWatch watch = discovery.watch(selection(name), new Updates(listener));
        return new ServiceWatch() {
            @Override
            public long index() {
                return watch.index();
            }

            @Override
            public void close() {
                watch.close();
                discovery.close();
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }

    /** Passes on the updates of service discovery in the form that the command prints. */
    private record Updates(ServiceListener listener) implements UpdateListener {
        @Override
        public void onUpdate(ServiceUpdate update) {
            if (update instanceof ServiceUpdate.Listed listed) {
                listener.onList(new ServiceList(
                        listed.list().instances().stream()
                                .map(AvailableServices::registered)
                                .toList(),
                        listed.index()));
            } else if (update instanceof ServiceUpdate.Changed changed) {
                listener.onEvent(
                        new ServiceEvent(changed.index(), kind(changed.kind()), registered(changed.instance())));
            }
        }

        private static ServiceEvent.Kind kind(ServiceUpdate.Kind kind) {
            return switch (kind) {
                case ADDED -> ServiceEvent.Kind.REGISTERED;
                case UPDATED -> ServiceEvent.Kind.UPDATED;
                case REMOVED -> ServiceEvent.Kind.DEREGISTERED;
            };
        }

        @Override
        public void onEnd(RequestException cause) {
            listener.onEnd(cause);
        }
    }
}
