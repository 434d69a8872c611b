package io.balsa.spring.metrics;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionMetrics;
import io.balsa.lock.Partitions;
import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.balsa.spring.PartitionedMethods;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The meters of the groups of {@link io.balsa.spring.Partitioned} methods. */
final class PartitionMeters implements MeterBinder {
    private final PartitionedMethods methods;

    PartitionMeters(PartitionedMethods methods) {
        this.methods = methods;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        BoundMeters meters = BoundMeters.until(methods.whenDestroyed(), registry);
        for (String name : methods.names()) {
            Group group = new Group(meters, name, methods);
            group.gauge("count", "The number of partitions in effect", of(PartitionMetrics::count));
            group.gauge("instances", "The live instances of the group", of(PartitionMetrics::instances));
            group.gauge("unowned", "The group's partitions without an owner", of(PartitionMetrics::unowned));
            group.gauge("owned", "The partitions of this instance", of(PartitionMetrics::owned));
            group.gauge("token", "The largest fencing token of this instance", own -> own.owned().stream()
                    .mapToLong(Partition::token)
                    .max()
                    .orElse(0));
            group.counter("moves", "Moves of the group's partitions", PartitionMetrics::moves);
            group.counter("assigned", "Partitions assigned to this instance", PartitionMetrics::assigned);
            group.counter("lost", "Partitions lost without a handover", PartitionMetrics::lost);
            group.counter("failures", "Exceptions of the method", PartitionMetrics::failures);
            group.counter("timeouts", "Revocations that timed out", PartitionMetrics::timeouts);
        }
    }

    private static ToDoubleFunction<Partitions> of(ToDoubleFunction<PartitionMetrics> metric) {
        return partitions -> metric.applyAsDouble(partitions.metrics());
    }

    private record Group(BoundMeters meters, String name, PartitionedMethods methods) {
        void gauge(String meter, String description, ToDoubleFunction<Partitions> value) {
            meters.add(Gauge.builder("balsa.partitions." + meter, methods, read(value))
                    .description(description)
                    .tag("group", name)::register);
        }

        void counter(String meter, String description, ToLongFunction<PartitionMetrics> value) {
            meters.add(FunctionCounter.builder(
                            "balsa.partitions." + meter, methods, all -> (double) all.total(name, value))
                    .description(description)
                    .tag("group", name)::register);
        }

        private ToDoubleFunction<PartitionedMethods> read(ToDoubleFunction<Partitions> value) {
            return all -> all.find(name).map(value::applyAsDouble).orElse(0.0);
        }
    }
}
