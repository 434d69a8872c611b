package io.balsa.spring.metrics;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The meters of the locks that were acquired through one {@link DistributedLock}. They read its {@link LockMetrics}. */
public final class LockMeters implements MeterBinder {
    private final DistributedLock locks;
    private final Tags tags;

    /**
     * The meters of one object.
     *
     * @param locks not closed with the meters
     * @param name the value of the tag {@code locks}, to tell several objects apart
     */
    public LockMeters(DistributedLock locks, String name) {
        this.locks = Objects.requireNonNull(locks, "locks");
        this.tags = Tags.of("locks", name);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "balsa.locks.held", "Locks that this process holds", LockMetrics::held);
        gauge(registry, "balsa.locks.waiting", "Acquisitions that are under way", LockMetrics::waiting);
        String acquisitions = "balsa.locks.acquisitions";
        String ended = "Acquisitions that have ended";
        counter(registry, acquisitions, ended, "acquired", LockMetrics::acquired);
        counter(registry, acquisitions, ended, "not_free", LockMetrics::notAcquired);
        counter(registry, acquisitions, ended, "failed", LockMetrics::failed);
        counter(registry, "balsa.locks.ends", "Locks that this process held", "released", LockMetrics::released);
        counter(registry, "balsa.locks.ends", "Locks that this process held", "lost", LockMetrics::lost);
        counter(registry, "balsa.locks.renewals", "Renewals of locks", "renewed", LockMetrics::renewals);
        counter(registry, "balsa.locks.renewals", "Renewals of locks", "failed", LockMetrics::failedRenewals);
        timer(
                registry,
                "balsa.locks.wait",
                "How long it took to acquire a lock",
                LockMetrics::acquired,
                metrics -> metrics.waited().toNanos());
        timer(
                registry,
                "balsa.locks.hold",
                "How long a lock was held",
                metrics -> metrics.released() + metrics.lost(),
                metrics -> metrics.holding().toNanos());
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<LockMetrics> value) {
        Gauge.builder(name, locks, own -> value.applyAsDouble(own.metrics()))
                .description(description)
                .baseUnit("locks")
                .tags(tags)
                .register(registry);
    }

    private void counter(
            MeterRegistry registry,
            String name,
            String description,
            String outcome,
            ToDoubleFunction<LockMetrics> value) {
        FunctionCounter.builder(name, locks, own -> value.applyAsDouble(own.metrics()))
                .description(description)
                .tags(tags.and("outcome", outcome))
                .register(registry);
    }

    private void timer(
            MeterRegistry registry,
            String name,
            String description,
            ToLongFunction<LockMetrics> count,
            ToDoubleFunction<LockMetrics> nanos) {
        FunctionTimer.builder(
                        name,
                        locks,
                        own -> count.applyAsLong(own.metrics()),
                        own -> nanos.applyAsDouble(own.metrics()),
                        TimeUnit.NANOSECONDS)
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
