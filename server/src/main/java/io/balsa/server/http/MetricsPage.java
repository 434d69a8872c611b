package io.balsa.server.http;

import io.balsa.server.base.RuntimeModules;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of the node and of its process, in the text format of Prometheus. Thread-safe. */
final class MetricsPage implements AutoCloseable {
    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    /** The only meter whose tags have names that clients chose, and its name in the text format. */
    private static final String LOCK_WAIT = "balsa.state.lock.wait";

    private static final String LOCK_WAIT_IN_TEXT = "balsa_state_lock_wait_seconds";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /** Has the longest wait for any lock, which stands in for the waits by name. */
    private final PrometheusMeterRegistry summary = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private final Optional<JvmGcMetrics> collections;
    private final Path dataDirectory;
    private final long intervalNanos;
    // Guarded by this.
    private Optional<NodeMetrics> node = Optional.empty();
    private Optional<Measurement> latest = Optional.empty();
    private long measuredNanos;

    private record Measurement(Page withNames, Page withoutNames) {}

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
        Gauge.builder(LOCK_WAIT, this, MetricsPage::longestWaitSeconds)
                .description("For how long the first waiter of any lock has waited")
                .baseUnit("seconds")
                .tags(tags)
                .register(summary);
        new DiskSpaceMetrics(dataDirectory.toFile()).bindTo(registry);
        node = Optional.of(metrics);
        latest = Optional.empty();
    }

    private double longestWaitSeconds() {
        return registry.find(LOCK_WAIT).gauges().stream()
                .mapToDouble(Gauge::value)
                .max()
                .orElse(0);
    }

    /** With the names of locks. */
    Page page() {
        return measurement().withNames();
    }

    Page withoutNames() {
        return measurement().withoutNames();
    }

    private synchronized Measurement measurement() {
        long nowNanos = System.nanoTime();
        if (latest.isEmpty() || nowNanos - measuredNanos >= intervalNanos) {
            measuredNanos = nowNanos;
            node.ifPresent(NodeMetrics::refresh);
            String all = registry.scrape();
            // The format escapes line feeds in labels, but no carriage returns.
            String others = Stream.of(all.split("\n"))
                    .filter(line -> !line.contains(LOCK_WAIT_IN_TEXT))
                    .collect(Collectors.joining("\n", "", "\n"));
            latest = Optional.of(
                    new Measurement(Page.of(TEXT_FORMAT, all), Page.of(TEXT_FORMAT, others + summary.scrape())));
        }
        return latest.get();
    }

    @Override
    public void close() {
        collections.ifPresent(JvmGcMetrics::close);
        registry.close();
        summary.close();
    }
}
