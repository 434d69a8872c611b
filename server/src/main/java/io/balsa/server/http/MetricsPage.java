package io.balsa.server.http;

import io.balsa.server.RuntimeModules;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The metrics of the node and of its process, in the text format of Prometheus. Thread-safe. */
final class MetricsPage implements AutoCloseable {
    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Optional<JvmGcMetrics> collections;
    private final Path dataDirectory;
    private final long intervalNanos;
    // Guarded by this.
    private Optional<NodeMetrics> node = Optional.empty();
    private Optional<Page> latest = Optional.empty();
    private long measuredNanos;

    /** @param interval the shortest time from one measurement to the next */
    MetricsPage(Path dataDirectory, Duration interval) {
        this.dataDirectory = dataDirectory;
        this.intervalNanos = interval.toNanos();
        this.collections =
                RuntimeModules.has("java.management") ? Optional.of(bindJvmMetrics(registry)) : Optional.empty();
    }

    /** Returns those that must be closed. */
    private static JvmGcMetrics bindJvmMetrics(PrometheusMeterRegistry registry) {
        JvmGcMetrics collections = new JvmGcMetrics();
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        collections.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        return collections;
    }

    /** Adds the metrics of a node and its disk. */
    synchronized void show(CoordinationNode started) {
        NodeMetrics metrics = new NodeMetrics(started);
        metrics.bindTo(registry);
        Tags tags = Tags.of(
                "cluster", started.status().clusterId(), "node", started.id().toString());
        Gauge.builder("balsa.data.size", dataDirectory, DataSize::of)
                .description("Bytes of the log, the snapshots and the other files of the node")
                .baseUnit(BaseUnits.BYTES)
                .tags(tags)
                .register(registry);
        new DiskSpaceMetrics(dataDirectory.toFile()).bindTo(registry);
        node = Optional.of(metrics);
        latest = Optional.empty();
    }

    synchronized Page page() {
        long nowNanos = System.nanoTime();
        if (latest.isEmpty() || nowNanos - measuredNanos >= intervalNanos) {
            measuredNanos = nowNanos;
            node.ifPresent(NodeMetrics::refresh);
            latest = Optional.of(Page.of(TEXT_FORMAT, registry.scrape()));
        }
        return latest.get();
    }

    @Override
    public void close() {
        collections.ifPresent(JvmGcMetrics::close);
        registry.close();
    }
}
