package io.balsa.cap.internal.service;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.internal.manager.WatchedNode;
import io.balsa.cap.internal.options.IneffectiveOptions;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Optional;
import java.util.Set;

/** The parts of a server or an embedded node that its configuration sets up by the section {@code cap}. Without this section there are none. Pass
 * {@link #before} to {@code CoordinationNode.Builder.clientService}, call {@link #begin} with the node, and close this after the node. */
public final class CapStart implements AutoCloseable {
    private static final Log LOG = Log.of(CapStart.class);

    private final Optional<CapOptions> options;
    private final Set<String> keys;
    private Optional<CapService> service = Optional.empty();
    private Optional<CapManager> manager = Optional.empty();
    private Optional<ServedData> data = Optional.empty();

    /** @param options empty without the section */
    public CapStart(Optional<CapOptions> options) {
        this(options, Set.of());
    }

    /** @param keys those that {@link CapOptions#read} was given, so that {@link #begin} can warn of each that has no effect */
    public CapStart(Optional<CapOptions> options, Set<String> keys) {
        this.options = options;
        this.keys = Set.copyOf(keys);
    }

    /** Puts the checks of {@link CapService} before the service of a node. */
    public RaftService before(RaftService node) {
        service = options.map(given -> new CapService(node, given, SystemClock.INSTANCE));
        return service.<RaftService>map(there -> there).orElse(node);
    }

    /**
     * Begins to detect partitions, and to keep the maps and services that need no quorum.
     *
     * @throws IllegalArgumentException if the options do not fit the cluster
     */
    public void begin(CoordinationNode node) {
        begin(node, 0);
    }

    /**
     * Like {@link #begin(CoordinationNode)}, for a cluster that workers or other nodes have yet to join.
     *
     * @param listedNodes the number of nodes in the configuration, which count toward the replication factor
     */
    public void begin(CoordinationNode node, int listedNodes) {
        if (options.isEmpty()) {
            return;
        }
        data = ServedData.open(node, options.get());
        warnOfUnusedOptions(options.get());
        manager = Optional.of(WatchedNode.watch(node, options.get(), data.map(ServedData::node), listedNodes));
        service.orElseThrow().chargeTo(CoordinationNodeAccess.running(node).memory());
        data.ifPresent(service.orElseThrow()::serve);
        service.orElseThrow().begin(manager.get());
    }

    private void warnOfUnusedOptions(CapOptions options) {
        if (options.strategy() != CapStrategy.AP && options.consistency().level() != ConsistencyLevel.STRONG) {
            LOG.info(
                    "consistency.level applies to the balsa command and CapSession; other clients choose the level of each read");
        }
        IneffectiveOptions.warnings(options, keys).forEach(warning -> LOG.warn("{}", warning));
    }

    @Override
    public void close() {
        manager.ifPresent(CapManager::close);
        data.ifPresent(ServedData::close);
    }
}
