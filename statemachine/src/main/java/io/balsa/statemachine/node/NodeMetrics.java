package io.balsa.statemachine.node;

import io.balsa.raft.core.Role;
import io.balsa.raft.node.FailureCounts;
import io.balsa.raft.node.NodeFigures;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryBudget;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.raft.tls.TlsContext;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The metrics of a node, for a registry of Micrometer. {@code docs/monitoring.md} describes each.
 *
 * <pre>{@code
 * new NodeMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>They read what the node counts anyway, when the registry asks. Only the application that uses this class needs Micrometer.
 */
public final class NodeMetrics implements MeterBinder {
    /** The upper ends of the buckets, from a fast SSD to a disk that can't carry a cluster. */
    private static final Duration[] SYNC_BUCKETS = Stream.of(
                    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000)
            .map(micros -> Duration.ofNanos(micros * 1_000L))
            .toArray(Duration[]::new);

    private final CoordinationNode node;
    private final List<ChangingMeters> changing = new CopyOnWriteArrayList<>();

    /** @param node not closed with the metrics */
    public NodeMetrics(CoordinationNode node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Tags tags =
                Tags.of("cluster", node.status().clusterId(), "node", node.id().toString());
        ChangingMeters own = new ChangingMeters(node, registry, tags);
        changing.add(own);
        bindLeadership(registry, tags);
        bindMembers(registry, tags, own);
        bindLog(registry, tags);
        bindState(registry, tags);
        bindMemory(registry, tags);
        bindConnections(registry, tags);
        bindProcess(registry, tags);
        NodeFigures figures = node.raft().figures();
        for (int kind = 0; kind < figures.requests().size(); kind++) {
            bindRequests(registry, tags, kind, figures.requests().get(kind).kind());
        }
    }

    /**
     * Measures the followers and the longest waits for locks now. Without this call they are measured each time that a registry reads the
     * metrics, and it gets the results at the next time.
     */
    public void refresh() {
        changing.forEach(ChangingMeters::measure);
    }

    private void bindLeadership(MeterRegistry registry, Tags tags) {
        for (Role role : Role.values()) {
            gauge(
                            "balsa.raft.role",
                            "1 for the role that the node has now, and 0 for the others",
                            null,
                            status -> status.role() == role ? 1 : 0)
                    .tags(tags.and("role", role.name().toLowerCase(Locale.ROOT)))
                    .register(registry);
        }
        gauge("balsa.raft.term", "The term that the node is in", null, NodeStatus::term)
                .tags(tags)
                .register(registry);
        gauge(
                        "balsa.raft.leader.known",
                        "1 if the node knows a leader, and 0 if not",
                        null,
                        status -> status.leader().isPresent() ? 1 : 0)
                .tags(tags)
                .register(registry);
        TimeGauge.builder("balsa.raft.leader.unchanged", node, TimeUnit.MILLISECONDS, own -> own.leaderUnchanged()
                        .toMillis())
                .description("For how long the node has known its present leader, or has had none")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("balsa.raft.leader.changes", node, CoordinationNode::leaderChanges)
                .description("How often the node heard of a new leader")
                .baseUnit("changes")
                .tags(tags)
                .register(registry);
    }

    private void bindMembers(MeterRegistry registry, Tags tags, ChangingMeters changingMeters) {
        Gauge.builder("balsa.raft.members", node, own -> {
                    changingMeters.measureIfDue();
                    return own.members().members().size();
                })
                .description("Members of the cluster")
                .baseUnit("members")
                .tags(tags)
                .register(registry);
        Gauge.builder("balsa.raft.members.reachable", node, own -> own.reachableMembers()
                        .size())
                .description("Members that the node has a connection to, and itself")
                .baseUnit("members")
                .tags(tags)
                .register(registry);
    }

    private void bindLog(MeterRegistry registry, Tags tags) {
        entries("first", "The index of the first entry in the node's log", NodeStatus::firstIndex)
                .tags(tags)
                .register(registry);
        entries("last", "The index of the last entry in the node's log", NodeStatus::lastIndex)
                .tags(tags)
                .register(registry);
        entries("committed", "The index of the last entry that the node knows to be committed", NodeStatus::commitIndex)
                .tags(tags)
                .register(registry);
        entries(
                        "applied",
                        "The index of the last entry that the node has applied to its state",
                        NodeStatus::lastApplied)
                .tags(tags)
                .register(registry);
        Gauge.builder("balsa.raft.log.unsynced", node, own -> own.raft()
                        .figures()
                        .unsyncedBytes())
                .description("Bytes of entries that wait for the node's disk")
                .baseUnit(BaseUnits.BYTES)
                .tags(tags)
                .register(registry);
        Timer syncs = Timer.builder("balsa.raft.log.sync")
                .description("How long the disk took to make entries durable")
                .serviceLevelObjectives(SYNC_BUCKETS)
                .tags(tags)
                .register(registry);
        node.raft().onSync(nanos -> syncs.record(nanos, TimeUnit.NANOSECONDS));
    }

    private void bindProcess(MeterRegistry registry, Tags tags) {
        Gauge.builder("balsa.build.info", () -> 1)
                .description("Always 1; the label has the version of Balsa, with its commit and the commit's date")
                .tags(tags.and("version", node.status().version().orElse("unknown")))
                .register(registry);
        Timer pauses = Timer.builder("balsa.process.pause")
                .description(
                        "For how long the node could not work: the process was stopped, collected garbage or found no free processor")
                .tags(tags)
                .register(registry);
        node.raft().onPause(nanos -> pauses.record(nanos, TimeUnit.NANOSECONDS));
        TimeGauge.builder("balsa.tls.certificate.remaining", node, TimeUnit.SECONDS, NodeMetrics::certificateSeconds)
                .description("For how long the certificate of the node is still valid; infinite without a certificate")
                .tags(tags)
                .register(registry);
        Gauge.builder(
                        "balsa.tls.certificate.ends.soon",
                        node,
                        own -> own.tls().filter(TlsContext::endsSoon).isPresent() ? 1 : 0)
                .description("1 if the certificate of the node should be replaced now, and 0 if not")
                .tags(tags)
                .register(registry);
    }

    private static double certificateSeconds(CoordinationNode node) {
        return node.tls()
                .flatMap(TlsContext::ownCertificateRemains)
                .map(rest -> (double) rest.toSeconds())
                .orElse(Double.POSITIVE_INFINITY);
    }

    private void bindState(MeterRegistry registry, Tags tags) {
        gauge(
                        "balsa.state.size",
                        "Heap that the replicated state takes on the node",
                        BaseUnits.BYTES,
                        status -> status.stateSize().map(StateSize::bytes).orElse(0L))
                .tags(tags)
                .register(registry);
        gauge(
                        "balsa.state.limit",
                        "Heap that the replicated state may take on the node",
                        BaseUnits.BYTES,
                        status -> status.stateSize().map(StateSize::maxBytes).orElse(0L))
                .tags(tags)
                .register(registry);
    }

    private void bindMemory(MeterRegistry registry, Tags tags) {
        for (MemoryBudget.Use use : MemoryBudget.Use.values()) {
            Gauge.builder("balsa.memory.used", node, own -> own.memory()
                            .share(use)
                            .usedBytes())
                    .description("Memory that is in use, per share of the node's budget")
                    .baseUnit(BaseUnits.BYTES)
                    .tags(tags.and("share", use.label()))
                    .register(registry);
            Gauge.builder("balsa.memory.limit", node, own -> own.memory()
                            .share(use)
                            .limitBytes())
                    .description("The size of each share of the node's memory budget")
                    .baseUnit(BaseUnits.BYTES)
                    .tags(tags.and("share", use.label()))
                    .register(registry);
        }
        List<MemoryUse.Part> parts = node.status().memory().orElseThrow().state();
        for (int i = 0; i < parts.size(); i++) {
            int place = i;
            gauge(
                            "balsa.state.part.size",
                            "Heap that one kind of data takes in the replicated state",
                            BaseUnits.BYTES,
                            status -> status.memory()
                                    .orElseThrow()
                                    .state()
                                    .get(place)
                                    .bytes())
                    .tags(tags.and("part", parts.get(place).name()))
                    .register(registry);
        }
    }

    private void bindConnections(MeterRegistry registry, Tags tags) {
        gauge("balsa.connections.open", "Open connections on the client port", null, status -> status.connections()
                        .map(ConnectionCounts::open)
                        .orElse(0))
                .tags(tags)
                .register(registry);
        gauge(
                        "balsa.connections.limit",
                        "The limit of connections on the client port",
                        null,
                        status ->
                                status.connections().map(ConnectionCounts::max).orElse(0))
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("balsa.connections.rejected", node, own -> own.status()
                        .connections()
                        .map(ConnectionCounts::rejected)
                        .orElse(0L))
                .description("Connections that the client port rejected at its limit")
                .tags(tags)
                .register(registry);
    }

    /** @param place of the kind in {@link NodeFigures#requests()} */
    private void bindRequests(MeterRegistry registry, Tags tags, int place, String kind) {
        Tags ofKind = tags.and("kind", kind);
        FunctionCounter.builder(
                        "balsa.requests", node, own -> requests(own, place).accepted())
                .description("Requests that the node began to work on")
                .tags(ofKind)
                .register(registry);
        Gauge.builder("balsa.requests.pending", node, own -> requests(own, place)
                        .pending())
                .description("Requests that have no answer yet")
                .tags(ofKind)
                .register(registry);
        for (String reason : FailureCounts.reasons()) {
            FunctionCounter.builder("balsa.requests.failed", node, own -> failed(own, place, kind, reason))
                    .description("Requests that were refused or have failed")
                    .tags(ofKind.and("reason", reason))
                    .register(registry);
        }
    }

    private static NodeFigures.Requests requests(CoordinationNode node, int place) {
        return node.raft().figures().requests().get(place);
    }

    private static double failed(CoordinationNode node, int place, String kind, String reason) {
        long failed = requests(node, place).failed().of(reason);
        return kind.equals("command") ? failed + node.refusals().of(reason) : failed;
    }

    private Gauge.Builder<CoordinationNode> entries(
            String which, String description, ToDoubleFunction<NodeStatus> index) {
        return gauge("balsa.raft.log." + which, description, "entries", index);
    }

    private Gauge.Builder<CoordinationNode> gauge(
            String name, String description, String unit, ToDoubleFunction<NodeStatus> value) {
        return Gauge.builder(name, node, own -> value.applyAsDouble(own.status()))
                .description(description)
                .baseUnit(unit);
    }
}
