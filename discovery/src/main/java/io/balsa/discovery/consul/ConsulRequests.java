package io.balsa.discovery.consul;

import io.balsa.backends.internal.base.SharedReads;
import io.balsa.backends.internal.consul.ConsulAnswer;
import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.backends.internal.consul.ConsulThreads;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.NotRegisteredException;
import org.kiwiproject.consul.model.ConsulResponse;
import org.kiwiproject.consul.model.agent.FullService;
import org.kiwiproject.consul.model.agent.Registration;
import org.kiwiproject.consul.model.catalog.ImmutableCatalogDeregistration;
import org.kiwiproject.consul.model.health.ServiceHealth;
import org.kiwiproject.consul.option.ConsistencyMode;
import org.kiwiproject.consul.option.ImmutableQueryOptions;
import org.kiwiproject.consul.option.QueryOptions;

/**
 * Sends requests to Consul. No method blocks, and futures fail with the exceptions of the client. By default, an agent allows 200
 * connections from one machine. So only a limited number of requests runs at once, and the others wait.
 */
final class ConsulRequests implements AutoCloseable {
    private static final QueryOptions NO_OPTIONS =
            ImmutableQueryOptions.builder().build();

    /** How many blocking queries may run at once, each on its own connection. The caller must respect it. */
    static final int WAITING_QUERIES = 64;

    private static final int READS = 32;
    private static final int CHANGES = 16;

    /** Heartbeats have their own threads, because registrations take an agent much longer. */
    private static final int HEARTBEATS = 8;

    private static final int NOT_FOUND = 404;

    private static final Pattern MISSING_CHECK = Pattern.compile("does not have associated TTL|Unknown check");

    /**
     * The instances of a service, as listed by Consul's servers.
     *
     * @param index Consul's index of the list, to wait for later changes
     * @param namesakes the instances of services whose names differ only in upper and lower case. Consul lists them together
     */
    record Listing(long index, List<ServiceHealth> instances, List<ServiceHealth> namesakes) {
        static final Listing NONE = new Listing(0, List.of(), List.of());

        private static Listing of(String service, ConsulResponse<List<ServiceHealth>> answer) {
            Map<Boolean, List<ServiceHealth>> all = answer.getResponse().stream()
                    .collect(Collectors.partitioningBy(each -> ConsulInstances.isOf(service, each)));
            return new Listing(answer.getIndex().longValue(), all.get(true), all.get(false));
        }
    }

    private final Consul client;
    private final ConsulThreads changing = new ConsulThreads("balsa-discovery-consul-change", CHANGES);
    private final ConsulThreads reading = new ConsulThreads("balsa-discovery-consul-read", READS);
    private final ConsulThreads beating = new ConsulThreads("balsa-discovery-consul-heartbeat", HEARTBEATS);
    private final SharedReads<String, Listing> shared =
            new SharedReads<>(service -> list(service, ConsistencyMode.DEFAULT));

    ConsulRequests(Consul client) {
        this.client = client;
    }

    /** Registers a service at the agent, which reports it to the servers if it can. The check may have an earlier state. */
    CompletableFuture<Void> register(Registration registration) {
        return on(changing, () -> client.agentClient().register(registration));
    }

    /**
     * Restarts the TTL of a check.
     * @return whether the agent has the check
     */
    CompletableFuture<Boolean> beat(Heartbeat heartbeat) {
        return isFound(on(beating, () -> {
            try {
                client.agentClient()
                        .check(
                                heartbeat.checkId(),
                                heartbeat.state(),
                                heartbeat.output().orElse(null));
            } catch (NotRegisteredException e) {
                // The client wraps every failure in this exception.
                throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
            }
        }));
    }

    /**
     * Whether the agent has the service or check of a request. Before version 1.11 it answers 500 for a missing check, with the second of these texts if
     * Consul has access control lists.
     */
    private static CompletableFuture<Boolean> isFound(CompletableFuture<?> answer) {
        return answer.<Boolean>thenApply(done -> true)
                .exceptionallyCompose(failure -> ConsulFailures.status(failure) == NOT_FOUND
                                || MISSING_CHECK
                                        .matcher(ConsulFailures.reason(failure))
                                        .find()
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Removes a service from the agent, which reports it to the servers if it can.
     * @return false if the agent did not have the service
     */
    CompletableFuture<Boolean> deregister(String serviceId) {
        return isFound(on(changing, () -> client.agentClient().deregister(serviceId)));
    }

    /** Removes a service from the servers. Use it for a service that no agent will restore. */
    CompletableFuture<Void> deregister(ServiceHealth listed) {
        return on(changing, () -> client.catalogClient()
                .deregister(ImmutableCatalogDeregistration.builder()
                        .node(listed.getNode().getNode())
                        .serviceId(listed.getService().getId())
                        .build()));
    }

    private static CompletableFuture<Void> on(ConsulThreads threads, Runnable request) {
        return threads.ask(() -> {
            request.run();
            return null;
        });
    }

    /** Whether the client's agent has a service. */
    CompletableFuture<Boolean> isAtAgent(String serviceId) {
        return isFound(changing.ask(() -> {
            // The client's blocking method does not report why it fails.
            ConsulAnswer<FullService> answer = new ConsulAnswer<>();
            client.agentClient().getService(serviceId, NO_OPTIONS, answer);
            return answer.join();
        }));
    }

    /** Lists a service, read after this call. Calls during a running read share the next one. */
    CompletableFuture<Listing> listShared(String service) {
        return shared.read(service);
    }

    /** Lists a service now. */
    CompletableFuture<Listing> list(String service, ConsistencyMode consistency) {
        QueryOptions options =
                ImmutableQueryOptions.builder().consistencyMode(consistency).build();
        return reading.ask(() -> Listing.of(service, client.healthClient().getAllServiceInstances(service, options)));
    }

    /** The names in the catalog, also of services whose instances have all stopped their heartbeats. */
    CompletableFuture<Set<String>> catalog() {
        return reading.ask(
                () -> client.catalogClient().getServices().getResponse().keySet());
    }

    /** Lists a service when it has changed since an index, or after a time. */
    CompletableFuture<Listing> awaitChange(String service, long index, int waitSeconds) {
        ConsulAnswer<List<ServiceHealth>> answer = new ConsulAnswer<>();
        client.healthClient()
                .getAllServiceInstances(
                        service,
                        QueryOptions.blockSeconds(waitSeconds, BigInteger.valueOf(index))
                                .build(),
                        answer);
        return answer.thenApply(all -> Listing.of(service, all));
    }

    @Override
    public void close() {
        changing.shutdown();
        reading.shutdown();
        beating.shutdown();
    }
}
