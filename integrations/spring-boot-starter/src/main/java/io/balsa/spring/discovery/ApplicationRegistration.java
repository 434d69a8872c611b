package io.balsa.spring.discovery;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Registers the application once it is ready, reports its health, and removes and drains it before anything else stops.
 *
 * <p>Spring Cloud's base class registers when the web server starts, which is before the application's runners, and deregisters when beans
 * are destroyed, which is after the web server has stopped. Calls fail in both gaps.
 */
final class ApplicationRegistration
        implements AutoServiceRegistration, SmartApplicationListener, SmartLifecycle, DisposableBean {
    private static final Log LOG = Log.of(ApplicationRegistration.class);

    private final BalsaServiceRegistry registry;
    private final BalsaRegistration registration;
    private final BalsaDiscoveryProperties properties;
    private final ApplicationContext context;
    private final ActuatorHealth health;
    /** Runs the health indicators, which may block. */
    private final ThreadTimer timer = ThreadTimer.forBlockingTasks("balsa-registration");

    // Guarded by this.
    private boolean isRunning;
    private boolean isReady;
    private boolean isLive = true;
    private boolean isChecking;
    private boolean isRegistered;
    private List<String> failing = List.of();

    ApplicationRegistration(
            BalsaServiceRegistry registry,
            BalsaRegistration registration,
            BalsaDiscoveryProperties properties,
            ApplicationContext context) {
        this.registry = registry;
        this.registration = registration;
        this.properties = properties;
        this.context = context;
        health = new ActuatorHealth(context, properties.healthGroup());
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return AvailabilityChangeEvent.class.isAssignableFrom(type) || ContextClosedEvent.class.isAssignableFrom(type);
    }

    /** Other listeners of {@link ContextClosedEvent}, such as Spring's executors, already reject work that calls need. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getSource() instanceof ApplicationContext source && !source.equals(context)) {
            // A child context, such as that of the management port or of a load balancer, has its own life.
            return;
        }
        if (event instanceof AvailabilityChangeEvent<?> change) {
            changed(change);
        } else {
            stop();
        }
    }

    private synchronized void changed(AvailabilityChangeEvent<?> change) {
        if (change.getState() instanceof ReadinessState readiness) {
            isReady = readiness == ReadinessState.ACCEPTING_TRAFFIC;
        } else if (change.getState() instanceof LivenessState liveness) {
            isLive = liveness == LivenessState.CORRECT;
        }
        if (isRegistered) {
            CompletableFuture<Void> unused = write();
        }
        checkOnceReady();
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        checkOnceReady();
    }

    private void checkOnceReady() {
        if (!isRunning || !isReady || isChecking) {
            return;
        }
        if (registration.getPort() <= 0) {
            LOG.info(
                    "The application is not registered, since it has no web server; set balsa.discovery.port to register another port");
        } else if (registration.getServiceId().isBlank()) {
            LOG.warn("The application is not registered, since it has no name; set spring.application.name");
        } else {
            isChecking = true;
            timer.schedule(0, this::check);
        }
    }

    private void check() {
        synchronized (this) {
            if (!isRunning) {
                isChecking = false;
                return;
            }
        }
        try {
            if (!isRegistered()) {
                registration.complete();
                context.publishEvent(new InstancePreRegisteredEvent(this, registration));
            }
            checked(health.failing());
        } catch (RuntimeException failure) {
            if (isRunning()) {
                LOG.warn(
                        "The registration of '{}' was not updated, and this is retried",
                        registration.getServiceId(),
                        failure);
            }
        }
        timer.schedule(properties.healthInterval().toNanos(), this::check);
    }

    private synchronized boolean isRegistered() {
        return isRegistered;
    }

    private synchronized void checked(List<String> nowFailing) {
        if (!isRunning) {
            return;
        }
        if (!nowFailing.equals(failing)) {
            failing = nowFailing;
            if (failing.isEmpty()) {
                LOG.info("All health indicators pass again");
            } else {
                LOG.warn("This instance gets no calls while these health indicators fail: {}", failing);
            }
        }
        CompletableFuture<Void> registered = write();
        if (!isRegistered) {
            isRegistered = true;
            // The registry logs a rejection.
            CompletableFuture<Void> unused = registered.thenRun(() -> timer.schedule(0, this::announce));
        }
    }

    private CompletableFuture<Void> write() {
        return registry.register(registration, isReady && isLive && failing.isEmpty());
    }

    private void announce() {
        LOG.info("Registered as '{}' at {}", registration.getServiceId(), registration.getUri());
        context.publishEvent(new InstanceRegisteredEvent<>(this, registration));
    }

    /** In the default phase, which stops before that of the web server. */
    @Override
    public void stop() {
        synchronized (this) {
            isRunning = false;
            if (!isRegistered) {
                return;
            }
            isRegistered = false;
        }
        registry.deregister(registration);
        LOG.info(
                "Left the registry; serving calls for another {} ms",
                properties.drainTime().toMillis());
        try {
            // The callers' watches need a moment, and a call may have chosen this instance just before.
            TimeUnit.NANOSECONDS.sleep(properties.drainTime().toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    @Override
    public void destroy() {
        timer.close();
    }
}
