package io.balsa.spring.metrics;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeasingLock;
import io.balsa.lock.LockMetrics;
import io.balsa.raft.internal.group.metrics.BoundMeters;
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

/**
 * The meters of the locks that were acquired through one {@link DistributedLock}. They read its {@link LockMetrics}.
 *
 * <p>Closing the locks removes them from the registry. Those of your own implementation or wrapper stay until they are
 * replaced: a registry shows the object that was bound last under a name.
 */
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
        BoundMeters meters = locks instanceof LeasingLock own
                ? BoundMeters.until(own.whenClosed(), registry)
                : new BoundMeters(registry);
        gauge(meters, "balsa.locks.held", "Locks that this process holds", LockMetrics::held);
        gauge(meters, "balsa.locks.waiting", "Acquisitions that are under way", LockMetrics::waiting);
        String acquisitions = "balsa.locks.acquisitions";
        String ended = "Acquisitions that have ended";
        counter(meters, acquisitions, ended, "acquired", LockMetrics::acquired);
        counter(meters, acquisitions, ended, "not_free", LockMetrics::notAcquired);
        counter(meters, acquisitions, ended, "failed", LockMetrics::failed);
        counter(meters, "balsa.locks.ends", "Locks that this process held", "released", LockMetrics::released);
        counter(meters, "balsa.locks.ends", "Locks that this process held", "lost", LockMetrics::lost);
        counter(meters, "balsa.locks.renewals", "Renewals of locks", "renewed", LockMetrics::renewals);
        counter(meters, "balsa.locks.renewals", "Renewals of locks", "failed", LockMetrics::failedRenewals);
        timer(
                meters,
                "balsa.locks.wait",
                "How long it took to acquire a lock",
                LockMetrics::acquired,
                metrics -> metrics.waited().toNanos());
        timer(
                meters,
                "balsa.locks.hold",
                "How long a lock was held",
                metrics -> metrics.released() + metrics.lost(),
                metrics -> metrics.holding().toNanos());
    }

    private void gauge(BoundMeters meters, String name, String description, ToDoubleFunction<LockMetrics> value) {
        meters.add(Gauge.builder(name, locks, own -> value.applyAsDouble(own.metrics()))
                .description(description)
                .baseUnit("locks")
                .tags(tags)::register);
    }

    private void counter(
            BoundMeters meters, String name, String description, String outcome, ToDoubleFunction<LockMetrics> value) {
        meters.add(FunctionCounter.builder(name, locks, own -> value.applyAsDouble(own.metrics()))
                .description(description)
                .tags(tags.and("outcome", outcome))::register);
    }

    private void timer(
            BoundMeters meters,
            String name,
            String description,
            ToLongFunction<LockMetrics> count,
            ToDoubleFunction<LockMetrics> nanos) {
        meters.add(FunctionTimer.builder(
                        name,
                        locks,
                        own -> count.applyAsLong(own.metrics()),
                        own -> nanos.applyAsDouble(own.metrics()),
                        TimeUnit.NANOSECONDS)
                .description(description)
                .tags(tags)::register);
    }
}
