package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.session.ServiceHealth;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes the latest status of a service instance, at most once in each interval. */
public final class ThrottledHealth implements ServiceHealth, Dependents.Dependent {
    private static final Log LOG = Log.of(ThrottledHealth.class);

    private final DenialWarning denial = new DenialWarning(LOG);
    private final Loop loop;
    private final SessionRuntime runtime;
    private final Function<ServiceInstance, CompletableFuture<?>> register;
    private final Consumer<ThrottledHealth> onClose;
    private final ServiceInstance instance;
    private final long intervalNanos;

    // Owned by the loop.
    private ServiceStatus written;
    private ServiceStatus latest;
    private long nextNanos;
    private boolean isWaiting;
    private boolean isClosed;

    /**
     * @param register writes an instance
     * @param onClose called when this is closed
     * @param instance the instance as it is registered
     */
    public ThrottledHealth(
            Loop loop,
            SessionRuntime runtime,
            Function<ServiceInstance, CompletableFuture<?>> register,
            Consumer<ThrottledHealth> onClose,
            ServiceInstance instance,
            Duration interval) {
        if (Durations.toMillis(interval) <= 0) {
            throw new IllegalArgumentException("the interval must be at least 1 ms, not " + interval);
        }
        this.loop = loop;
        this.runtime = runtime;
        this.register = register;
        this.onClose = onClose;
        this.instance = instance;
        this.intervalNanos = Durations.toNanos(interval);
        this.written = instance.status();
        this.latest = written;
        this.nextNanos = runtime.nanoTime();
    }

    @Override
    public void report(ServiceStatus status) {
        Objects.requireNonNull(status, "status");
        loop.run(() -> {
            latest = status;
            if (!isWaiting) {
                writeWhenDue();
            }
        });
    }

    private void writeWhenDue() {
        isWaiting = false;
        if (isClosed || latest == written) {
            return;
        }
        isWaiting = true;
        long delayNanos = nextNanos - runtime.nanoTime();
        if (delayNanos > 0) {
            loop.schedule(delayNanos, this::writeWhenDue);
            return;
        }
        // The interval also follows a failure, so that an overloaded cluster does not get more requests.
        nextNanos = runtime.nanoTime() + intervalNanos;
        ServiceStatus writing = latest;
        loop.when(register.apply(instance.withStatus(writing)), (index, failure) -> wrote(writing, failure));
    }

    private void wrote(ServiceStatus status, Throwable failure) {
        denial.note("the health of an instance can't be reported", failure);
        if (failure == null) {
            written = status;
        }
        writeWhenDue();
    }

    @Override
    public void sessionEnded() {
        isClosed = true;
    }

    @Override
    public void close() {
        loop.run(this::sessionEnded);
        onClose.accept(this);
    }
}
