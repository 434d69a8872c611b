package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.port.NodeServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** A node's services and their checks. Reads no clock, and calls the application only on the executor, so a check that hangs holds one thread. Thread-safe. */
final class CheckedServices implements NodeServices {
    /** A task may fail for a moment, as between the replacement of a certificate and of its key. */
    private static final Duration TASK_TOLERANCE = Duration.ofSeconds(3);

    /** A task logs its first failure itself. */
    private static final Duration TASK_LOG_DELAY = Duration.ofMinutes(1);

    private final NodeId node;
    private final Executor executor;
    private final Map<String, Service> services = new TreeMap<>();
    private Duration interval = Duration.ofSeconds(10);
    private Duration timeout = Duration.ofSeconds(5);
    private int threshold = 1;

    private static final class Service {
        final Object instance;
        final Optional<HealthChecker> checker;
        boolean wasChecked;
        boolean isChecking;
        Duration sinceStart = Duration.ZERO;
        Duration failingFor = Duration.ZERO;
        long failures;
        String failure = "";

        Service(Object instance, Optional<HealthChecker> checker) {
            this.instance = Objects.requireNonNull(instance, "service");
            this.checker = checker;
        }
    }

    CheckedServices(NodeId node, Executor executor) {
        this.node = node;
        this.executor = executor;
    }

    @Override
    public void register(String name, Object service) {
        add(
                name,
                new Service(
                        service, service instanceof HealthChecker checker ? Optional.of(checker) : Optional.empty()));
    }

    @Override
    public void register(String name, Object service, HealthChecker checker) {
        add(name, new Service(service, Optional.of(checker)));
    }

    private synchronized void add(String name, Service service) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of a service must not be blank");
        }
        services.put(name, service);
    }

    @Override
    public synchronized boolean unregister(String name) {
        return services.remove(name) != null;
    }

    @Override
    public synchronized <T> Optional<T> get(String name, Class<T> type) {
        Optional<Object> found = Optional.ofNullable(services.get(name)).map(service -> service.instance);
        if (found.isPresent() && !type.isInstance(found.get())) {
            throw new IllegalArgumentException("the service '" + name + "' is a "
                    + found.get().getClass().getName() + ", not a " + type.getName());
        }
        return found.map(type::cast);
    }

    @Override
    public synchronized void configureChecks(Duration interval, Duration timeout, int threshold) {
        if (interval.compareTo(Duration.ZERO) <= 0 || timeout.compareTo(Duration.ZERO) <= 0 || threshold <= 0) {
            throw new IllegalArgumentException("the interval, timeout and threshold of checks must be positive, not "
                    + interval + ", " + timeout + " and " + threshold);
        }
        this.interval = interval;
        this.timeout = timeout;
        this.threshold = threshold;
    }

    /** Lets time pass, and starts the checks that are due. */
    synchronized void pass(long nanos) {
        for (Service service : services.values()) {
            service.sinceStart = service.sinceStart.plusNanos(nanos);
            if (service.instance instanceof FallibleTask task) {
                service.failure = task.failure().orElse("");
                service.failingFor = service.failure.isEmpty() ? Duration.ZERO : service.failingFor.plusNanos(nanos);
            } else if (service.isChecking && service.sinceStart.compareTo(timeout) >= 0) {
                service.failures = threshold;
                service.failure = "has not returned within " + HealthText.round(timeout);
            } else if (service.checker.isPresent()
                    && !service.isChecking
                    && (!service.wasChecked || service.sinceStart.compareTo(interval) >= 0)) {
                // First, since it fails on a full heap. The result waits for the lock.
                executor.execute(() -> check(service));
                service.wasChecked = true;
                service.isChecking = true;
                service.sinceStart = Duration.ZERO;
            }
        }
    }

    private void check(Service service) {
        String failure = "fails";
        try {
            failure = service.checker.orElseThrow().isHealthy() ? "" : failure;
        } catch (Exception | Error thrown) {
            failure = "throws " + thrown;
        } finally {
            checked(service, failure);
        }
    }

    private synchronized void checked(Service service, String failure) {
        service.isChecking = false;
        if (service.sinceStart.compareTo(timeout) < 0) {
            service.failures = failure.isEmpty() ? 0 : service.failures + 1;
            service.failure = failure;
        }
    }

    synchronized List<Reading> readings() {
        List<Reading> readings = new ArrayList<>();
        services.forEach((name, service) -> {
            if (service.failingFor.compareTo(TASK_TOLERANCE) >= 0) {
                readings.add(Reading.warning(Part.SERVICE, name, node, "node " + node + " " + service.failure)
                        .loggedAfter(TASK_LOG_DELAY));
                return;
            }
            String subject = "the service '" + name + "' of node " + node;
            readings.add(
                    service.failures < threshold
                            ? Reading.well(
                                    Part.SERVICE,
                                    name,
                                    time -> subject + " is healthy again, after " + HealthText.round(time))
                            : Reading.warning(
                                    Part.SERVICE, name, node, subject + " is unhealthy: its check " + service.failure));
        });
        return readings;
    }
}
