package io.balsa.discovery;

import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.services.InstanceRules;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.ServiceWatch;
import io.balsa.statemachine.session.UnicodeText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@link ServiceDiscovery} over any {@link RegistryBackend}. */
public final class RegistryDiscovery implements ServiceDiscovery {
    private static final Log LOG = Log.of(RegistryDiscovery.class);

    /** A backend completes its requests within their timeout. A caller waits this much longer before it gives up itself. */
    private static final Duration SLACK = Duration.ofSeconds(2);

    private static final String LIST_NAMES = "list the names of all services";

    private final RegistryBackend backend;
    private final DiscoveryOptions options;
    private final ThreadTimer timer;
    private final ApplicationThreads threads;
    private final Runnable releaseStandby;
    private final Registrations registrations;
    private final SavedLists saved;
    private final ServiceCopies copies;
    private final PermissionProbes permissions;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private RegistryDiscovery(RegistryBackend backend, DiscoveryOptions options) {
        this.backend = backend;
        this.options = options;
        timer = new ThreadTimer("balsa-discovery-timer-" + backend.name());
        threads = new ApplicationThreads("balsa-discovery-" + backend.name());
        registrations = new Registrations(backend, timer);
        saved = SavedLists.open(options.savedLists(), timer, threads);
        copies = new ServiceCopies(backend, timer, threads, options, saved);
        permissions = new PermissionProbes(backend, timer);
        // A session's client keeps the standby thread itself.
        releaseStandby = backend instanceof NativeRegistry ? () -> {} : ThreadShortage.prepare();
    }

    /** Opens service discovery over a registry, which is closed with it. */
    public static ServiceDiscovery over(RegistryBackend backend, DiscoveryOptions options) {
        return new RegistryDiscovery(backend, options);
    }

    @Override
    public String name() {
        return backend.name();
    }

    @Override
    public boolean supports(Capability capability) {
        return backend.capabilities().contains(capability);
    }

    private void require(Capability capability) {
        if (!supports(capability)) {
            throw new UnsupportedCapabilityException(name(), capability);
        }
    }

    private <T> T await(CompletableFuture<T> answer, String what) {
        return Futures.await(answer, longestRequest(), what);
    }

    /** Twice the timeout, because an earlier request for the same instance may run first. */
    private Duration longestRequest() {
        return backend.requestTimeout().multipliedBy(2).plus(SLACK);
    }

    private <T> CompletableFuture<T> handOver(CompletableFuture<T> answer) {
        return Futures.handOver(answer, threads);
    }

    private <T> CompletableFuture<T> closedOr(String what, Supplier<CompletableFuture<T>> request) {
        if (isClosed.get()) {
            return CompletableFuture.failedFuture(new DiscoveryClosedException(what));
        }
        try {
            return request.get();
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private CompletableFuture<Void> registration(
            ServiceInstance instance, Function<ServiceInstance, CompletableFuture<Void>> write) {
        return closedOr(what("register", instance.name(), instance.id()), () -> {
            if (instance.metadata().containsKey(HealthCheckConfig.METADATA_KEY)) {
                require(Capability.ACTIVE_CHECKS);
            }
            InstanceRules.problem(instance.address(), instance.metadata()).ifPresent(problem -> {
                throw new InvalidRequestException(
                        what("register", instance.name(), instance.id()) + " was refused: " + problem);
            });
            return write.apply(instance);
        });
    }

    private static String what(String verb, String service, String id) {
        return verb + " service '" + service + "/" + id + "'";
    }

    @Override
    public void register(ServiceInstance instance) {
        await(registration(instance, registrations::register), what("register", instance.name(), instance.id()));
    }

    @Override
    public CompletableFuture<Void> registerAsync(ServiceInstance instance) {
        return handOver(registration(instance, registrations::register));
    }

    @Override
    public CompletableFuture<Void> updateAsync(ServiceInstance instance) {
        return handOver(registration(instance, registrations::update));
    }

    private CompletableFuture<Boolean> deregistration(String service, String id) {
        return closedOr(what("deregister", service, id), () -> {
            UnicodeText.require("the service's name", service);
            UnicodeText.require("the instance's id", id);
            return registrations.deregister(service, id);
        });
    }

    @Override
    public boolean deregister(String service, String id) {
        return Futures.awaitInAnyCase(deregistration(service, id), longestRequest(), what("deregister", service, id));
    }

    @Override
    public CompletableFuture<Boolean> deregisterAsync(String service, String id) {
        return handOver(deregistration(service, id));
    }

    @Override
    public InstanceList discover(String service) {
        ServiceCopy copy = copies.ready(service);
        return copy == null ? await(firstList(service), "list service '" + service + "'") : copy.current();
    }

    @Override
    public CompletableFuture<InstanceList> discoverAsync(String service) {
        ServiceCopy copy = copies.ready(service);
        return copy == null ? handOver(firstList(service)) : CompletableFuture.completedFuture(copy.current());
    }

    private CompletableFuture<InstanceList> firstList(String service) {
        return closedOr("list service '" + service + "'", () -> awaitFirst(ServiceSelection.service(service)));
    }

    @Override
    public List<String> serviceNames() {
        return await(names(), LIST_NAMES);
    }

    @Override
    public CompletableFuture<List<String>> serviceNamesAsync() {
        return handOver(names());
    }

    /** Health checks of applications ask often, and must not fail while the registry is down. So a copy answers where possible. */
    private CompletableFuture<List<String>> names() {
        return closedOr(
                LIST_NAMES,
                () -> supports(Capability.WIDE_WATCH)
                        ? allServices().thenApply(all -> all.instances().stream()
                                .map(ServiceInstance::name)
                                .distinct()
                                .toList())
                        : backend.serviceNames()
                                .thenApply(names -> names.stream().sorted().toList()));
    }

    /** Many users may not read all services, and health checks ask anyway. A single read comes first, so that no watch waits in vain. */
    private CompletableFuture<InstanceList> allServices() {
        ServiceSelection all = ServiceSelection.all();
        return copies.knows(all)
                ? awaitFirst(all)
                : handOver(backend.list(all, ReadConsistency.SESSION)).thenCompose(permitted -> awaitFirst(all));
    }

    private CompletableFuture<InstanceList> awaitFirst(ServiceSelection selection) {
        ServiceCopy copy = copies.get(selection);
        CompletableFuture<InstanceList> answer = copy.first().thenApply(listed -> copy.current());
        if (answer.isDone()) {
            return answer;
        }
        if (!copies.knows(selection)) {
            permissions.check(selection, answer);
        }
        timer.schedule(
                backend.requestTimeout().toNanos(),
                () -> answer.completeExceptionally(NotApplied.because(
                        "list " + selection + " was not answered by the registry '" + name() + "' within "
                                + backend.requestTimeout()
                                + copy.lastFailure()
                                        .map(failure -> ": " + failure.getMessage())
                                        .orElse("; check its address, and that it runs"),
                        copy.lastFailure().orElse(null))));
        return answer;
    }

    @Override
    public InstanceList discover(String service, ReadConsistency consistency) {
        return await(list(service, consistency), "list service '" + service + "'");
    }

    @Override
    public CompletableFuture<InstanceList> discoverAsync(String service, ReadConsistency consistency) {
        return handOver(list(service, consistency));
    }

    private CompletableFuture<InstanceList> list(String service, ReadConsistency consistency) {
        return closedOr("list service '" + service + "'", () -> {
            if (consistency == ReadConsistency.LINEARIZABLE || consistency == ReadConsistency.LEASE) {
                require(Capability.STRONG_READS);
            }
            return backend.list(ServiceSelection.service(service), consistency);
        });
    }

    @Override
    public ServiceWatch watch(ServiceSelection selection, UpdateListener listener) {
        return receive(selection, listener, Receiver.UNLIMITED);
    }

    private Receiver receive(ServiceSelection selection, UpdateListener listener, long demand) {
        if (selection.kind() != ServiceSelection.Kind.SERVICE) {
            require(Capability.WIDE_WATCH);
        }
        while (true) {
            ServiceCopy copy = copies.get(selection);
            Receiver receiver = new Receiver(copy, listener, threads, timer, options.pendingChanges(), demand);
            if (copy.add(receiver)) {
                return receiver;
            }
            if (copy.first().isCompletedExceptionally()) {
                // The registry refused this watch for good, so report that.
                Futures.await(copy.first(), SLACK, "watch " + selection);
            }
        }
    }

    @Override
    public Flow.Publisher<ServiceUpdate> publisher(ServiceSelection selection) {
        return subscriber -> UpdateSubscription.begin(subscriber, listener -> receive(selection, listener, 0));
    }

    @Override
    public Optional<ServiceStatus> healthCheck(String service, String id) {
        return await(health(service, id), what("check", service, id));
    }

    @Override
    public CompletableFuture<Optional<ServiceStatus>> healthCheckAsync(String service, String id) {
        return handOver(health(service, id));
    }

    private CompletableFuture<Optional<ServiceStatus>> health(String service, String id) {
        ReadConsistency best =
                supports(Capability.STRONG_READS) ? ReadConsistency.LINEARIZABLE : ReadConsistency.SESSION;
        return closedOr(what("check", service, id), () -> registrations.renew(service, id))
                .thenCompose(renewed -> backend.list(ServiceSelection.service(service), best))
                .thenApply(list -> list.instances().stream()
                        .filter(instance -> instance.id().equals(id))
                        .map(ServiceInstance::status)
                        .findFirst());
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        copies.close();
        saved.write();
        try {
            if (backend.removesInstancesOnClose()) {
                registrations.forgetAll();
            } else {
                Futures.awaitInAnyCase(
                        registrations.deregisterAll(), longestRequest(), "deregister the instances of this process");
            }
        } catch (RequestException failure) {
            LOG.warn(
                    "the registry '{}' ends instances of this process after their time to live: {}",
                    name(),
                    failure.getMessage());
        } finally {
            timer.close();
            backend.close();
            releaseStandby.run();
        }
    }
}
