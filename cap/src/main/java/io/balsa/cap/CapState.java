package io.balsa.cap;

import io.balsa.cap.detection.PeerState;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.internal.manager.Refusals;
import io.balsa.raft.core.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * How a node stands to the others, and what it serves.
 *
 * @param peers the other voting members
 * @param isPartitioned whether nodes are out of reach, as the detection strategy judges it
 * @param isDegraded whether reads are served by the degradation strategy
 * @param minAvailableNodes with fewer {@link #reachable} nodes, writes are rejected: {@code min_available_nodes} less the connected workers
 * @param cause of the mode
 * @param sinceMillis when the mode began, by the node's monotonic clock
 */
public record CapState(
        NodeId node,
        CapStrategy strategy,
        CapMode mode,
        Map<NodeId, PeerState> peers,
        boolean isPartitioned,
        boolean isDegraded,
        int minAvailableNodes,
        CapCause cause,
        long sinceMillis) {
    public CapState {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(mode, "mode");
        peers = Collections.unmodifiableMap(new TreeMap<>(peers));
        Objects.requireNonNull(cause, "cause");
    }

    /** The members that this node can exchange messages with, and itself. */
    public Set<NodeId> reachable() {
        Set<NodeId> reachable = new TreeSet<>(Set.of(node));
        peers.forEach((peer, state) -> {
            if (state.isReachable()) {
                reachable.add(peer);
            }
        });
        return reachable;
    }

    /** The members that this node can't exchange messages with. */
    public Set<NodeId> unreachable() {
        Set<NodeId> unreachable = new TreeSet<>(peers.keySet());
        unreachable.removeAll(reachable());
        return unreachable;
    }

    /** Whether the reachable members are a majority. */
    public boolean hasQuorum() {
        return reachable().size() >= Copies.QUORUM.of(peers.size() + 1);
    }

    /**
     * Why a request is refused now; empty if it is served.
     *
     * @param level {@link ConsistencyLevel#STRONG} for everything that goes through the replicated log
     */
    public Optional<String> refusalOf(ConsistencyLevel level, boolean isWrite) {
        if (strategy == CapStrategy.CA && isPartitioned) {
            return Optional.of("node " + node + " can't reach " + names(unreachable())
                    + ", and with cap.strategy ca nothing is served until all nodes are connected again");
        }
        if (level == ConsistencyLevel.STRONG && !hasQuorum()) {
            return Optional.of("NoQuorum: node " + node + " can't reach " + names(unreachable()) + ", and "
                    + reachable().size() + " of " + (peers.size() + 1)
                    + " nodes are no majority; ask a node that reaches most of the others"
                    + (isWrite ? "" : ", or read with the level eventual (balsa kv get --consistency local)"));
        }
        return isWrite ? Refusals.ofWrites(this) : Optional.empty();
    }

    private static String names(Set<NodeId> nodes) {
        return nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
    }
}
