package io.balsa.statemachine.node;

import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.balsa.raft.internal.group.metrics.RaftMeters;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.assembly.LockWaitMeters;
import io.balsa.statemachine.internal.assembly.RunningNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of a node, for a registry of Micrometer. {@code docs/operations/monitoring.md} describes each.
 *
 * <pre>{@code
 * new NodeMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>They read what the node counts anyway, when the registry asks. Closing the node removes them from the registry, so
 * bind the next node when you restart it. Only the application that uses this class needs Micrometer.
 */
public final class NodeMetrics implements MeterBinder {
    private final CoordinationNode node;
    private final List<RaftMeters> bound = new CopyOnWriteArrayList<>();

    /** @param node not closed with the metrics */
    public NodeMetrics(CoordinationNode node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        BoundMeters meters = BoundMeters.until(node.whenClosed(), registry);
        Tags tags =
                Tags.of("cluster", node.status().clusterId(), "node", node.id().toString());
        RunningNode running = CoordinationNodeAccess.running(node);
        LockWaitMeters waits = new LockWaitMeters(running, meters, tags);
        bound.add(new RaftMeters(
                running.raft(), running.tls(), running.monitor(), running.refusals(), meters, tags, waits::measure));
        bindState(meters, tags);
        bindMemory(meters, tags);
        bindConnections(meters, tags);
    }

    /**
     * Adds and removes the gauges of followers, keys and lock waits now, as otherwise happens once per second. Reading
     * a meter needs no such call.
     */
    public void refresh() {
        bound.forEach(RaftMeters::measure);
    }

    private void bindState(BoundMeters meters, Tags tags) {
        meters.add(gauge(
                        "balsa.state.size",
                        "Heap that the replicated state takes on the node",
                        BaseUnits.BYTES,
                        status -> status.stateSize().map(StateSize::bytes).orElse(0L))
                .tags(tags)::register);
        meters.add(gauge(
                        "balsa.state.limit",
                        "Heap that the replicated state may take on the node",
                        BaseUnits.BYTES,
                        status -> status.stateSize().map(StateSize::maxBytes).orElse(0L))
                .tags(tags)::register);
    }

    private void bindMemory(BoundMeters meters, Tags tags) {
        for (MemoryBudget.Use use : MemoryBudget.Use.values()) {
            meters.add(Gauge.builder("balsa.memory.used", node, own -> CoordinationNodeAccess.running(own)
                            .memory()
                            .share(use)
                            .usedBytes())
                    .description("Memory that is in use, per share of the node's budget")
                    .baseUnit(BaseUnits.BYTES)
                    .tags(tags.and("share", use.label()))::register);
            meters.add(Gauge.builder("balsa.memory.limit", node, own -> CoordinationNodeAccess.running(own)
                            .memory()
                            .share(use)
                            .limitBytes())
                    .description("The size of each share of the node's memory budget")
                    .baseUnit(BaseUnits.BYTES)
                    .tags(tags.and("share", use.label()))::register);
        }
        List<MemoryUse.Part> parts = node.status().memory().orElseThrow().state();
        for (int i = 0; i < parts.size(); i++) {
            int place = i;
            meters.add(gauge(
                            "balsa.state.part.size",
                            "Heap that one kind of data takes in the replicated state",
                            BaseUnits.BYTES,
                            status -> status.memory()
                                    .orElseThrow()
                                    .state()
                                    .get(place)
                                    .bytes())
                    .tags(tags.and("part", parts.get(place).name()))::register);
        }
    }

    private void bindConnections(BoundMeters meters, Tags tags) {
        meters.add(gauge(
                        "balsa.connections.open",
                        "Open connections on the client port",
                        null,
                        status ->
                                status.connections().map(ConnectionCounts::open).orElse(0))
                .tags(tags)::register);
        meters.add(gauge(
                        "balsa.connections.limit",
                        "The limit of connections on the client port",
                        null,
                        status ->
                                status.connections().map(ConnectionCounts::max).orElse(0))
                .tags(tags)::register);
        meters.add(FunctionCounter.builder("balsa.connections.rejected", node, own -> own.status()
                        .connections()
                        .map(ConnectionCounts::rejected)
                        .orElse(0L))
                .description("Connections that the client port rejected at its limit")
                .tags(tags)::register);
    }

    private Gauge.Builder<CoordinationNode> gauge(
            String name, String description, String unit, ToDoubleFunction<NodeStatus> value) {
        return Gauge.builder(name, node, own -> value.applyAsDouble(own.status()))
                .description(description)
                .baseUnit(unit);
    }
}
