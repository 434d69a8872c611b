package io.balsa.server.node;

import io.balsa.cap.CapData;
import io.balsa.cap.CapManager;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapService;
import io.balsa.cap.EmbeddedCapNode;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.port.SystemClock;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Optional;

/** The parts of a node that its configuration sets up by the section {@code cap}. Without this section there are none. */
public final class CapStart implements AutoCloseable {
    private final Optional<CapOptions> options;
    private Optional<CapService> service = Optional.empty();
    private Optional<CapManager> manager = Optional.empty();
    private Optional<CapData> data = Optional.empty();

    public CapStart(Optional<CapOptions> options) {
        this.options = options;
    }

    /** Puts the checks of {@link CapService} before the service of a node. */
    public RaftService before(RaftService node) {
        service = options.map(given -> new CapService(node, given, SystemClock.INSTANCE));
        return service.<RaftService>map(there -> there).orElse(node);
    }

    /**
     * Begins to detect partitions, and to keep the maps and services that need no quorum.
     *
     * @throws CommandFailure if the options do not fit the cluster
     */
    public void begin(CoordinationNode node) {
        if (options.isEmpty()) {
            return;
        }
        try {
            data = CapData.open(node, options.get());
            manager = Optional.of(EmbeddedCapNode.watch(node, options.get(), data.map(CapData::node)));
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(ExitCode.CONFIGURATION, wrong.getMessage(), wrong);
        }
        service.orElseThrow().chargeTo(node.memory());
        data.ifPresent(service.orElseThrow()::serve);
        service.orElseThrow().begin(manager.get());
    }

    @Override
    public void close() {
        manager.ifPresent(CapManager::close);
        data.ifPresent(CapData::close);
    }
}
