package io.balsa.discovery.consul;

import io.balsa.backends.internal.base.Repeated;
import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.backends.internal.consul.MissingPermissionException;
import io.balsa.discovery.Capability;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.DescribedRegistry;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.discovery.consul.ConsulRequests.Listing;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.model.health.ServiceHealth;
import org.kiwiproject.consul.option.ConsistencyMode;

/**
 * The registry of Consul. Each instance belongs to the agent where it was registered, which sends its changes to Consul's
 * servers. The agent confirms a change even if it can't reach the servers. So requests wait until the servers list the change.
 */
// Each continuation passes its failure to the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulRegistry extends DescribedRegistry {
    private static final int BAD_REQUEST = 400;

    private final Semaphore waitingQueries = new Semaphore(ConsulRequests.WAITING_QUERIES);
    private final ConsulRequests requests;
    private final ConsulDiscoveryOptions options;
    private final Runnable onClose;
    private final ThreadTimer timer = new ThreadTimer("balsa-discovery-consul");
    private final Repeated untilListed = new Repeated(timer, Duration.ofMillis(5), Duration.ofMillis(250));

    /** Distinguishes the registrations of this process from those of others at the same agent. */
    private final String owner = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());

    /** @param onClose closes the client if it belongs to this registry */
    ConsulRegistry(Consul client, ConsulDiscoveryOptions options, Runnable onClose) {
        super(
                "consul",
                Set.of(Capability.STRONG_READS),
                options.requestTimeout(),
                Optional.of(options.ttl().dividedBy(3)));
        this.requests = new ConsulRequests(client);
        this.options = options;
        this.onClose = onClose;
    }

    @Override
    public CompletableFuture<Void> register(ServiceInstance instance) {
        String service = instance.name();
        String what = "service '" + service + "/" + instance.id() + "' was not registered";
        Heartbeat heartbeat = Heartbeat.of(instance, Instant.now(), owner);
        return change(what, service, () -> requests.listShared(service)
                // The agent also takes an instance while the servers do not answer.
                .exceptionally(failure -> Listing.NONE)
                .thenCompose(listing -> requireOwnId(what, listing, heartbeat.serviceId()))
                .thenCompose(done -> requests.register(ConsulInstances.registration(instance, heartbeat, options)))
                .thenCompose(done -> isRegistered(service, heartbeat)
                        .exceptionallyCompose(failure ->
                                CompletableFuture.failedFuture(afterChange(ofChange(what, service, failure))))));
    }

    /** The servers keep only one of two instances of an agent whose ids differ in upper and lower case alone. */
    private CompletableFuture<Void> requireOwnId(String what, Listing listing, String serviceId) {
        Optional<String> other = Stream.of(listing.instances(), listing.namesakes())
                .flatMap(List::stream)
                .filter(ConsulInstances::isThere)
                .map(each -> each.getService().getId())
                .filter(id -> id.equalsIgnoreCase(serviceId) && !id.equals(serviceId))
                .findFirst();
        return other.map(requests::isAtAgent)
                .orElse(CompletableFuture.completedFuture(false))
                .thenAccept(isHere -> {
                    if (isHere) {
                        throw new InvalidRequestException(what + ": Consul can't tell it from '" + other.get()
                                + "', which differs only in upper and lower case; take another id");
                    }
                });
    }

    private CompletableFuture<Void> isRegistered(String service, Heartbeat heartbeat) {
        // If the agent had this check before, it has kept its old state.
        return requests.beat(heartbeat)
                .thenCompose(
                        done -> untilListed(service, listed -> listed.stream().anyMatch(heartbeat::isShownBy)));
    }

    private <T> CompletableFuture<T> change(String what, String service, Supplier<CompletableFuture<T>> request) {
        return bounded(service, request, failure -> ofChange(what, service, failure));
    }

    private static RequestException ofChange(String what, String service, Throwable failure) {
        return explained(what, "service:write for '" + service + "'", failure, ConsulFailures::ofChange);
    }

    static RequestException ofRead(String what, String service, Throwable failure) {
        return explained(what, "service:read for '" + service + "'", failure, ConsulFailures::withoutEffect);
    }

    private static RequestException explained(
            String what,
            String permission,
            Throwable failure,
            BiFunction<String, Throwable, RequestException> meaning) {
        RequestException explained = meaning.apply(what, MissingPermissionException.named(permission, failure));
        return ConsulFailures.status(failure) == BAD_REQUEST && !(explained instanceof InvalidRequestException)
                ? new InvalidRequestException(explained.getMessage())
                : explained;
    }

    /** The failure of a request that followed a successful change. */
    private static RequestException afterChange(RequestException failure) {
        return failure instanceof OutcomeUnknownException
                ? failure
                : new OutcomeUnknownException(
                        "Consul's agent accepted the change, but its result is unknown: " + failure.getMessage());
    }

    private <T> CompletableFuture<T> bounded(
            String service, Supplier<CompletableFuture<T>> request, Function<Throwable, RequestException> meaning) {
        try {
            ConsulInstances.requireName(service);
            return ConsulFailures.bounded(request.get(), options.requestTimeout(), meaning);
        } catch (InvalidRequestException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    /** Repeats the request until the servers list the service as expected. */
    private CompletableFuture<Void> untilListed(String service, Predicate<List<ServiceHealth>> isExpected) {
        // Ends shortly before the whole request times out, so that the failure says more.
        long endNanos = timer.nanoTime() + options.requestTimeout().toNanos() / 4 * 3;
        return untilListed.send(
                () -> requests.listShared(service).thenAccept(listing -> {
                    if (!isExpected.test(listing.instances())) {
                        throw new OutcomeUnknownException("Consul's agent took the change of service '" + service
                                + "', but the servers do not show it; check that the cluster has a leader, and that the"
                                + " client's token has service:read for '" + service + "' and node:read");
                    }
                }),
                // Continue after any failure, because there may soon be a new leader.
                failure -> timer.nanoTime() - endNanos < 0);
    }

    @Override
    public CompletableFuture<Boolean> renew(ServiceInstance instance) {
        Heartbeat heartbeat = Heartbeat.of(instance, Instant.EPOCH, owner);
        return change(
                "service '" + instance.name() + "/" + instance.id() + "' was not renewed",
                instance.name(),
                () -> requests.beat(heartbeat));
    }

    @Override
    public CompletableFuture<Boolean> deregister(String service, String id) {
        return remove(service, id, listed -> true);
    }

    @Override
    public CompletableFuture<Boolean> release(ServiceInstance instance) {
        return remove(instance.name(), instance.id(), listed -> Heartbeat.isOwnedBy(owner, listed));
    }

    private CompletableFuture<Boolean> remove(String service, String id, Predicate<ServiceHealth> mayRemove) {
        String what = "service '" + service + "/" + id + "' was not deregistered";
        return change(what, service, () -> {
            return requests.listShared(service).thenCompose(listing -> {
                List<ServiceHealth> found = withId(listing.instances(), id);
                List<ServiceHealth> removable = found.stream().filter(mayRemove).toList();
                if (removable.isEmpty() && !found.isEmpty()) {
                    return CompletableFuture.completedFuture(false);
                }
                // The servers may not know all instances of an agent yet.
                String serviceId = found.isEmpty()
                        ? ConsulInstances.serviceId(service, id)
                        : removable.get(0).getService().getId();
                return requests.isAtAgent(serviceId)
                        .thenCompose(isHere -> isHere
                                ? deregisterHere(service, serviceId, found)
                                : deregisterElsewhere(what, removable));
            });
        });
    }

    private static List<ServiceHealth> withId(List<ServiceHealth> listed, String id) {
        return listed.stream()
                .filter(each -> ConsulInstances.idOf(each).equals(id))
                .toList();
    }

    private CompletableFuture<Boolean> deregisterHere(String service, String serviceId, List<ServiceHealth> found) {
        // Another agent may still have an instance with the same id.
        long others = Math.max(0, count(found, serviceId) - 1);
        return requests.deregister(serviceId)
                .thenCompose(done -> untilListed(service, listed -> count(listed, serviceId) <= others))
                .thenApply(done -> found.stream().anyMatch(ConsulInstances::isThere));
    }

    private static long count(List<ServiceHealth> listed, String serviceId) {
        return listed.stream()
                .filter(each -> each.getService().getId().equals(serviceId))
                .count();
    }

    /**
     * Handles an instance of another agent. A living agent would restore its instance, and only accepts requests of its own
     * clients.
     */
    private CompletableFuture<Boolean> deregisterElsewhere(String what, List<ServiceHealth> found) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(false);
        for (ServiceHealth each : found) {
            boolean isThere = ConsulInstances.isThere(each);
            if (ConsulInstances.isAgentAlive(each)) {
                if (isThere) {
                    return CompletableFuture.failedFuture(new NotAppliedException(what
                            + ": it belongs to Consul's agent on "
                            + each.getNode().getNode() + " (" + each.getNode().getAddress()
                            + "), which keeps it registered; deregister it through that agent"));
                }
                continue;
            }
            all = all.thenCompose(before -> requests.deregister(each).thenApply(done -> before || isThere));
        }
        return all;
    }

    @Override
    public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
        String service = selection.text();
        return bounded(
                service,
                () -> requests.list(service, modeOf(consistency)).thenApply(ConsulRegistry::read),
                failure -> ofRead(selection + " was not listed", service, failure));
    }

    @Override
    public CompletableFuture<Set<String>> serviceNames() {
        return ConsulFailures.bounded(
                requests.catalog().thenCompose(this::withInstances),
                options.requestTimeout(),
                failure -> explained(
                        "the services were not listed", "service:read", failure, ConsulFailures::withoutEffect));
    }

    /** The catalog keeps a service for a minute or more after its last instance has died. */
    private CompletableFuture<Set<String>> withInstances(Set<String> catalog) {
        Set<String> names = ConcurrentHashMap.newKeySet();
        return CompletableFuture.allOf(catalog.stream()
                        .filter(ConsulInstances::isName)
                        .map(service -> requests.listShared(service).thenAccept(listing -> {
                            if (listing.instances().stream().anyMatch(ConsulInstances::isInService)) {
                                names.add(service);
                            }
                        }))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> names);
    }

    private static ConsistencyMode modeOf(ReadConsistency consistency) {
        return switch (consistency) {
            case LINEARIZABLE -> ConsistencyMode.CONSISTENT;
            // Read from the leader, which relies on its lease.
            case LEASE, SESSION -> ConsistencyMode.DEFAULT;
            case LOCAL -> ConsistencyMode.STALE;
        };
    }

    static InstanceList read(Listing listing) {
        return InstanceList.of(ConsulInstances.read(listing.instances()), listing.index());
    }

    @Override
    public Registration watch(ServiceSelection selection, RegistryListener listener) {
        ConsulWatch watch = new ConsulWatch(selection.text(), listener, requests, timer, waitingQueries);
        watch.begin();
        return watch;
    }

    @Override
    public void close() {
        timer.close();
        requests.close();
        onClose.run();
    }
}
