package io.balsa.cap.internal.manager;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapManager;
import io.balsa.cap.CapState;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.ConsistencyOptions;
import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.gossip.Copies;
import java.util.Optional;

/** Why a node refuses a request now: by its {@link CapState}, and by the number of nodes that its options ask for. */
public final class Refusals {
    private Refusals() {}

    /** Why a degraded node takes no writes; empty if it does. */
    public static Optional<String> ofDegraded(CapManager manager) {
        return manager.requests().isDegraded()
                        && manager.options().availability().degradation().strategy() == DegradationStrategy.CACHE_ONLY
                ? Optional.of("the node is degraded and takes no writes (" + CapKey.DEGRADATION_STRATEGY.path()
                        + ": cache_only); try again later")
                : Optional.empty();
    }

    /** Empty if the request is served. */
    public static Optional<String> of(CapManager manager, ConsistencyLevel level, boolean isWrite) {
        CapState state = manager.state();
        ConsistencyOptions options = manager.options().consistency();
        Copies count = isWrite ? options.write() : options.read();
        if (level == ConsistencyLevel.STRONG
                && count == Copies.ALL
                && !state.unreachable().isEmpty()) {
            CapKey key = isWrite ? CapKey.WRITE_CONSISTENCY : CapKey.READ_CONSISTENCY;
            return Optional.of((state.hasQuorum() ? "" : "NoQuorum: ") + key.path() + " is all, and node "
                    + state.node() + " can't reach " + state.unreachable());
        }
        return state.refusalOf(level, isWrite);
    }

    /** Why a node's side of a partition takes no writes, not even those that need no quorum; empty if it does. */
    public static Optional<String> ofWrites(CapState state) {
        return state.reachable().size() < state.minAvailableNodes()
                ? Optional.of("node " + state.node() + " reaches too few nodes, and takes no writes until it reaches "
                        + (state.minAvailableNodes() - state.reachable().size())
                        + " more (cap.availability.min_available_nodes)")
                : Optional.empty();
    }
}
