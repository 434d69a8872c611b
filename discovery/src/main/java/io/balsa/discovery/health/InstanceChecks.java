package io.balsa.discovery.health;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.Services;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks each instance at its interval and reports the results to the registry, for one leadership of a node. If an instance no
 * longer has a check, its mark as failing is removed.
 */
final class InstanceChecks implements ServiceListener, AutoCloseable {
    private static final Log LOG = Log.of(InstanceChecks.class);
    /** The interval between attempts to remove such a mark. */
    private static final Duration UNMARK_INTERVAL = Duration.ofSeconds(2);

    private record Key(String service, String id) {
        static Key of(RegisteredService registered) {
            return new Key(registered.instance().name(), registered.instance().id());
        }
    }

    private final Services services;
    private final Optional<HealthCheckConfig> otherwise;
    private final Prober prober;
    private final ThreadTimer timer = new ThreadTimer("balsa-health-timer");
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    // Guarded by this.
    private final Map<Key, CheckedInstance> instances = new HashMap<>();
    private final CheckMemory memory = new CheckMemory(CheckMemory.MAX_BYTES, this::warnOfFullMemory);
    private boolean isOver;

    /**
     * @param otherwise the values for settings that an instance does not give; empty if no instance is checked
     * @param prober closed with this object
     */
    InstanceChecks(Services services, Optional<HealthCheckConfig> otherwise, Prober prober) {
        this.services = services;
        this.otherwise = otherwise;
        this.prober = prober;
    }

    @Override
    public Function<RegisteredService, Optional<RegisteredService>> listFilter() {
        return new CheckMemory(CheckMemory.MAX_BYTES, this::warnOfFullMemory)::admit;
    }

    @Override
    public boolean needsOnlyCheckedInstances() {
        return true;
    }

    private void warnOfFullMemory() {
        if (otherwise.isPresent() && !hasWarned.getAndSet(true)) {
            LOG.warn(
                    "some instances are not checked: health checks may take {} MiB, a sixteenth of the heap; restart the nodes with a larger heap (-Xmx)",
                    CheckMemory.MAX_BYTES >> 20);
        }
    }

    @Override
    public synchronized void onList(ServiceList list) {
        Set<Key> listed = list.services().stream().map(Key::of).collect(Collectors.toSet());
        Set.copyOf(instances.keySet()).stream()
                .filter(key -> !listed.contains(key))
                .forEach(this::forget);
        list.services().forEach(this::changed);
    }

    @Override
    public synchronized void onEvent(ServiceEvent event) {
        if (event.kind() == ServiceEvent.Kind.REGISTERED || event.kind() == ServiceEvent.Kind.UPDATED) {
            changed(event.service());
        } else {
            forget(Key.of(event.service()));
        }
    }

    @Override
    public synchronized void onEnd(RequestException cause) {
        if (!isOver) {
            LOG.warn("the health checks lost the registry, and start again: {}", cause.getMessage());
            isOver = true;
        }
    }

    /** Whether this object no longer checks anything, and must be closed. */
    synchronized boolean isOver() {
        return isOver || prober.isClosed();
    }

    private void forget(Key key) {
        CheckedInstance forgotten = instances.remove(key);
        if (forgotten != null) {
            forgotten.cancel();
            memory.release(forgotten.service());
        }
    }

    private void changed(RegisteredService registered) {
        Key key = Key.of(registered);
        CheckedInstance present = instances.get(key);
        Optional<HealthCheckConfig> check = checkOf(registered.instance());
        if (isOver || (check.isEmpty() && !registered.isFailingCheck())) {
            forget(key);
            return;
        }
        if (present != null && present.check().equals(check) && isAtTheSamePlace(present, registered)) {
            memory.release(present.service());
            memory.admit(registered)
                    .ifPresentOrElse(
                            present::update, () -> instances.remove(key).cancel());
            return;
        }
        forget(key);
        memory.admit(registered).ifPresent(service -> {
            CheckedInstance added = new CheckedInstance(
                    service, check.filter(fits -> !service.instance().metadata().isEmpty()));
            instances.put(key, added);
            // Start at a random time, so that a new leader does not check all instances at once.
            checkLater(key, added, ThreadLocalRandom.current().nextLong(intervalNanos(added)));
        });
    }

    private static boolean isAtTheSamePlace(CheckedInstance present, RegisteredService service) {
        ServiceInstance known = present.service().instance();
        return known.address().equals(service.instance().address())
                && known.port() == service.instance().port();
    }

    private Optional<HealthCheckConfig> checkOf(ServiceInstance instance) {
        try {
            return otherwise.flatMap(config -> HealthCheckConfig.of(instance, config));
        } catch (IllegalArgumentException e) {
            LOG.warn("'{}/{}' is not checked: {}", instance.name(), instance.id(), e.getMessage());
            return Optional.empty();
        }
    }

    private static long intervalNanos(CheckedInstance instance) {
        return instance.check()
                .map(HealthCheckConfig::interval)
                .orElse(UNMARK_INTERVAL)
                .toNanos();
    }

    private void checkLater(Key key, CheckedInstance instance, long nanos) {
        instance.nextIs(timer.schedule(nanos, () -> check(key, instance)));
    }

    private void check(Key key, CheckedInstance instance) {
        if (instance.check().isEmpty()) {
            done(key, instance, new ProbeResult(ProbeResult.Kind.REFUSED, "it has no check"));
            return;
        }
        Probe probe = new Probe(
                instance.service().instance(),
                instance.check().get(),
                instance.isLastGood(),
                result -> done(key, instance, result));
        synchronized (this) {
            if (instances.get(key) != instance) {
                return;
            }
            instance.nextIs(() -> prober.cancel(probe));
        }
        prober.probe(probe);
    }

    private void done(Key key, CheckedInstance instance, ProbeResult result) {
        synchronized (this) {
            if (instances.get(key) != instance) {
                return;
            }
            checkLater(key, instance, intervalNanos(instance));
        }
        Optional<Boolean> news =
                switch (result.kind()) {
                    case GOOD -> instance.count(true);
                    case FAILED -> instance.countFailure(result.reason());
                    case REFUSED -> refuse(instance, result.reason());
                    case NOT_DONE -> Optional.empty();
                };
        news.ifPresent(isFailing -> report(instance, isFailing, result.reason()));
    }

    private static Optional<Boolean> refuse(CheckedInstance instance, String reason) {
        if (!instance.isRefused() && instance.check().isPresent()) {
            ServiceInstance refused = instance.service().instance();
            LOG.warn("'{}/{}' is not checked: {}", refused.name(), refused.id(), reason);
        }
        return instance.refuse();
    }

    /** A report that fails is repeated after the next check. */
    private void report(CheckedInstance instance, boolean isFailing, String reason) {
        RegisteredService service = instance.service();
        String name = service.instance().name();
        String id = service.instance().id();
        var unused = services.reportCheckAsync(name, id, service.registrationIndex(), isFailing, reason)
                .whenComplete((isThere, failure) -> {
                    if (failure == null && isThere) {
                        instance.registryHas(reason);
                    }
                    instance.reported();
                    if (failure != null) {
                        LOG.debug("the result of a check of '{}/{}' is not in the registry yet", name, id, failure);
                    } else if (isThere && isFailing) {
                        LOG.info("'{}/{}' is unhealthy: its check fails: {}", name, id, reason);
                    } else if (isThere) {
                        LOG.info("'{}/{}' is no longer unhealthy by its check", name, id);
                    }
                });
    }

    /** Ends all checks without waiting for them. The registry keeps the results. */
    @Override
    public void close() {
        synchronized (this) {
            isOver = true;
            instances.clear();
        }
        timer.close();
        prober.close();
    }
}
