package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.node.leadership.RoleListener;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.MemberMessages;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.internal.tracing.NodeTracer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** What the builder of a node has collected, for {@link NodeAssembly}. One thread fills it, and starts the node. */
public final class NodeDescription {
    public final NodeSettings settings;
    public final RaftOptions.Builder options = HeapBounds.ofThisProcess().raftOptions();

    /** How long a connection to another node may take. */
    public Duration rpcTimeout = Duration.ofSeconds(2);

    public Optional<NodeTracer> tracing = Optional.empty();
    public AccessObserver accessObserver = AccessObserver.NONE;
    public String clientHost = "";
    public int clientPort;
    public long maxStateBytes =
            MemoryBudget.defaultStateBytes(HeapBounds.ofThisProcess().heapBytes());

    // Only Balsa's own modules set the following.
    public UnaryOperator<MemberMessages> memberMessages = UnaryOperator.identity();
    public RoleListener roleListener = change -> {};
    public Optional<BiConsumer<Long, List<String>>> story = Optional.empty();
    public boolean daemon;
    UnaryOperator<RaftService> clientService = UnaryOperator.identity();

    public NodeDescription(NodeSettings settings) {
        this.settings = settings;
    }
}
