package io.balsa.discovery;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Keeps one instance of an application registered until it is closed. It also works if the registry is down at first, and
 * continues automatically after any outage.
 *
 * <pre>{@code
 * try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
 *     server.run();
 * }
 * }</pre>
 *
 * <p>Changes are written at most once a second, even if the health changes more often. Only the latest state counts.
 * They are {@linkplain ServiceDiscovery#updateAsync updates}, so in Balsa's registry they neither displace a twin nor
 * undo an operator's removal that the session has learned of.
 *
 * <p>Thread-safe. No method but {@link #close} waits for the registry.
 */
public final class AutoRegistration implements AutoCloseable {
    private static final Log LOG = Log.of(AutoRegistration.class);
    private static final long BETWEEN_WRITES_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Short, since an instance gets no calls until it is registered. */
    static final Backoff BACKOFF = new Backoff(BETWEEN_WRITES_NANOS, TimeUnit.SECONDS.toNanos(3));

    private final ServiceDiscovery discovery;
    private final ThreadTimer timer = new ThreadTimer("balsa-auto-registration");
    private final CompletableFuture<Void> registered = new CompletableFuture<>();

    // Guarded by this.
    private ServiceInstance wanted;
    /** The instance as last registered; null before the first registration, and after a write with an unknown outcome. */
    private ServiceInstance written;
    /** An instance that the registry refused for good; null if there was none. */
    private ServiceInstance refused;
    /** Whether a request is in progress or scheduled. */
    private boolean isBusy;

    /** The writes that took effect, or may have. Without one, a listed instance belongs to another process. */
    private long writes;

    /** Whether the registry has confirmed a write. Only the first one may displace a twin. */
    private boolean wasRegistered;

    private int failures;
    /** The reason of the last logged failure. */
    private String lastReason = "";

    private boolean isClosed;

    private AutoRegistration(ServiceDiscovery discovery, ServiceInstance instance) {
        this.discovery = discovery;
        this.wanted = instance;
    }

    /** Starts to register an instance, and returns at once. */
    public static AutoRegistration start(ServiceDiscovery discovery, ServiceInstance instance) {
        AutoRegistration registration = new AutoRegistration(discovery, Objects.requireNonNull(instance, "instance"));
        registration.write();
        return registration;
    }

    /**
     * Completed when the registry has the instance for the first time; exceptionally if the registry refuses the instance for
     * good, for example because of its size. Then call {@link #update} with a valid instance.
     */
    public CompletableFuture<Void> registered() {
        return registered.copy();
    }

    /** The present instance. The registry may have it slightly later. */
    public synchronized ServiceInstance instance() {
        return wanted;
    }

    /**
     * Changes the instance: its metadata, weight, version or address.
     *
     * @throws IllegalArgumentException if the change has another service or id, because that is another instance
     */
    public void update(UnaryOperator<ServiceInstance> change) {
        synchronized (this) {
            ServiceInstance changed = change.apply(wanted);
            if (!changed.name().equals(wanted.name()) || !changed.id().equals(wanted.id())) {
                throw new IllegalArgumentException(
                        "'" + changed.name() + "/" + changed.id() + "' is another instance than '" + wanted.name() + "/"
                                + wanted.id() + "'; start a registration of its own for it");
            }
            wanted = changed;
        }
        write();
    }

    /** Sets the health of the instance. */
    public void report(ServiceStatus status) {
        update(instance -> instance.withStatus(status));
    }

    /** Registers under the lock, so that {@link #close} sends its deregistration after this registration. */
    // The result is handled by written().
    @SuppressWarnings("FutureReturnValueIgnored")
    private void write() {
        ServiceInstance instance;
        CompletableFuture<?> write;
        synchronized (this) {
            if (isBusy || isClosed || wanted.equals(written) || wanted.equals(refused)) {
                return;
            }
            isBusy = true;
            writes++;
            instance = wanted;
            write = wasRegistered ? discovery.updateAsync(instance) : discovery.registerAsync(instance);
        }
        // Without the lock: if the write is complete already, the application's continuations of registered() run here.
        write.whenComplete((done, failure) -> written(instance, Futures.unwrap(failure)));
    }

    private void written(ServiceInstance instance, Throwable failure) {
        long pauseNanos = BETWEEN_WRITES_NANOS;
        if (failure != null && !(failure instanceof OutcomeUnknownException)) {
            synchronized (this) {
                writes--;
            }
        }
        if (failure == null) {
            synchronized (this) {
                written = instance;
                wasRegistered = true;
                failures = 0;
                lastReason = "";
            }
            registered.complete(null);
        } else if (failure instanceof RequestException && !(failure instanceof InvalidRequestException)) {
            pauseNanos = failed(instance, failure);
        } else {
            synchronized (this) {
                refused = instance;
            }
            LOG.error(
                    "'{}/{}' is not registered as it should be: {}",
                    instance.name(),
                    instance.id(),
                    failure.getMessage());
            registered.completeExceptionally(failure);
        }
        timer.schedule(pauseNanos, () -> {
            synchronized (this) {
                isBusy = false;
            }
            write();
        });
    }

    /** Returns the pause before the next attempt. */
    private synchronized long failed(ServiceInstance instance, Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            // The registry may have this state, so a return to the former one must be written too.
            written = null;
        }
        String reason = failure.getMessage();
        long pauseNanos = BACKOFF.jitteredNanos(failures);
        failures++;
        if (!reason.equals(lastReason) && !isClosed) {
            lastReason = reason;
            LOG.warn(
                    "'{}/{}' is not registered as it should be, and this is tried again: {}",
                    instance.name(),
                    instance.id(),
                    reason);
        }
        return pauseNanos;
    }

    /**
     * Removes the instance from the registry. If that can't be reached within its request timeout, it removes the instance after
     * its time to live. A second call does nothing.
     */
    @Override
    public void close() {
        ServiceInstance instance;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            instance = writes == 0 ? null : wanted;
        }
        timer.close();
        if (instance == null) {
            return;
        }
        try {
            discovery.deregister(instance.name(), instance.id());
        } catch (RequestException e) {
            LOG.warn(
                    "'{}/{}' stays in the registry until its time to live is over: {}",
                    instance.name(),
                    instance.id(),
                    e.getMessage());
        }
    }
}
