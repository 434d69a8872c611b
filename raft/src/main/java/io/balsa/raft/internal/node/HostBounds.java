package io.balsa.raft.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** What the nodes of a host may hold together. Thread-safe. */
final class HostBounds {
    private static final Log LOG = Log.of(HostBounds.class);
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final TaskRunner runner;
    private final Clock clock;
    private final List<Bound> bounds = new ArrayList<>();

    private volatile Optional<String> lastFailure = Optional.empty();

    private record Bound(
            Reclaimer reclaimer,
            ToLongFunction<NodeMachinery> bytes,
            Function<NodeMachinery, CompletableFuture<?>> release) {}

    HostBounds(TaskRunner runner, Clock clock) {
        this.runner = runner;
        this.clock = clock;

        bound("entry caches", HEAP_BYTES / 16, node -> node.driver.heldBytes(), NodeMachinery::trimCache);
        bound("stored results", HEAP_BYTES / 8, NodeMachinery::resultBytes, NodeMachinery::dropResults);

        // Each bound has a row in docs/reference/limits.md.
        bound(
                "logs",
                Reclaimer.limitToRestWithin(LogRetention.HOST_BYTES),
                node -> node.snapshotWriter
                        .map(writer -> writer.retention().chargedBytes(HEAP_BYTES / 16))
                        .orElse(0L),
                node -> node.snapshotWriter.orElseThrow().trimLog(node.applier::lastApplied));
    }

    private void bound(
            String name,
            long limitBytes,
            ToLongFunction<NodeMachinery> bytes,
            Function<NodeMachinery, CompletableFuture<?>> release) {
        TaskSlot slot = runner.slot(name);
        Reclaimer reclaimer = new Reclaimer(limitBytes, clock, slot);
        slot.start(reclaimer, failure -> {
            LOG.error("the {} of this host's groups are no longer bounded together; restart it", name, failure);
            lastFailure =
                    Optional.of("no longer bounds the " + name + " of its groups, after " + failure + "; restart it");
        });
        bounds.add(new Bound(reclaimer, bytes, release));
    }

    /** Adds a node that has started. */
    void add(NodeMachinery node) {
        List<Runnable> onUse = bounds.stream()
                .map(bound -> bound.reclaimer()
                        .add(
                                node,
                                () -> node.applier.isStopping()
                                        ? 0
                                        : bound.bytes().applyAsLong(node),
                                () -> bound.release().apply(node)))
                .toList();
        node.applier.onApplied(() -> onUse.forEach(Runnable::run));
    }

    void remove(NodeMachinery node) {
        bounds.forEach(bound -> bound.reclaimer().remove(node));
    }

    /** Completes "node n1 …" once a reclaimer has failed. */
    Optional<String> failure() {
        return lastFailure;
    }
}
