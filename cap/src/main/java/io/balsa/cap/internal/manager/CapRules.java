package io.balsa.cap.internal.manager;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapNode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapState;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.raft.core.NodeId;
import java.util.Map;

/** The rules of {@link ModeDriver}, as a function of the observations and the time. */
final class CapRules {
    private final CapOptions options;

    /**
     * What a node knows at one moment.
     *
     * @param areRequestsDegraded by their failures or by command
     * @param isAgreed whether all that the recovery strategy waits for is there; only asked for where {@link #isCompared}
     * @param isRecoveryAsked by command
     * @param isDegradedByCommand whether requests would be served as usual otherwise
     * @param workers see {@link CapNode#connectedWorkers}
     */
    record Observation(
            Map<NodeId, PeerState> peers,
            boolean areRequestsDegraded,
            boolean isAgreed,
            boolean isRecoveryAsked,
            boolean isDegradedByCommand,
            int workers) {}

    /**
     * A state, and a fact that only the rules need.
     *
     * @param wereApart whether nodes have been out of reach since all agreed last
     */
    record Position(CapState state, boolean wereApart) {}

    CapRules(CapOptions options) {
        this.options = options;
    }

    /** Whether a node compares its data with the others now. */
    static boolean isCompared(CapState state) {
        return state.mode() == CapMode.RECOVERY || state.cause() == CapCause.JOINED;
    }

    Position begin(NodeId node, Map<NodeId, PeerState> peers, long nowMillis) {
        return new Position(
                new CapState(
                        node,
                        options.strategy(),
                        CapMode.NORMAL,
                        peers,
                        false,
                        false,
                        options.availability().minAvailableNodes(),
                        CapCause.STARTED,
                        nowMillis),
                false);
    }

    Position next(Position before, Observation observed, long nowMillis) {
        CapState seen = seen(before.state, observed);
        boolean isApart = seen.isPartitioned() || seen.reachable().size() < seen.minAvailableNodes();
        boolean wereApart = before.wereApart || isApart;
        CapCause apart = seen.isPartitioned() ? CapCause.PARTITION : CapCause.TOO_FEW_NODES;
        return switch (seen.mode()) {
            case NORMAL -> {
                if (isApart) {
                    yield enter(seen, CapMode.DEGRADED, apart, true, nowMillis);
                }
                if (observed.areRequestsDegraded) {
                    yield enter(
                            seen,
                            CapMode.DEGRADED,
                            observed.isDegradedByCommand ? CapCause.COMMAND : CapCause.REQUESTS,
                            wereApart,
                            nowMillis);
                }
                boolean wereCompared = seen.cause() == CapCause.AGREED || seen.cause() == CapCause.JOINED;
                if (wereCompared && !before.state.reachable().containsAll(seen.reachable())) {
                    yield enter(seen, CapMode.NORMAL, CapCause.JOINED, wereApart, nowMillis);
                }
                yield seen.cause() == CapCause.JOINED && observed.isAgreed
                        ? enter(seen, CapMode.NORMAL, CapCause.AGREED, wereApart, nowMillis)
                        : new Position(seen, wereApart);
            }
            case DEGRADED -> {
                if (isApart || observed.areRequestsDegraded) {
                    yield new Position(seen, wereApart);
                }
                if (!wereApart) {
                    yield enter(seen, CapMode.NORMAL, CapCause.REQUESTS_RECOVERED, false, nowMillis);
                }
                yield options.recovery().isAutomatic() || observed.isRecoveryAsked
                        ? enter(seen, CapMode.RECOVERY, CapCause.HEALED, true, nowMillis)
                        : new Position(seen, true);
            }
            case RECOVERY -> {
                if (isApart) {
                    yield enter(seen, CapMode.DEGRADED, apart, true, nowMillis);
                }
                if (observed.isAgreed) {
                    yield enter(seen, CapMode.NORMAL, CapCause.AGREED, false, nowMillis);
                }
                boolean isOver = nowMillis - seen.sinceMillis()
                        >= options.recovery().timeout().toMillis();
                yield isOver
                        ? enter(seen, CapMode.DEGRADED, CapCause.RECOVERY_TIMED_OUT, true, nowMillis)
                        : new Position(seen, true);
            }
        };
    }

    private CapState seen(CapState before, Observation observed) {
        CapState seen = new CapState(
                before.node(),
                before.strategy(),
                before.mode(),
                observed.peers,
                false,
                observed.areRequestsDegraded,
                Math.max(1, options.availability().minAvailableNodes() - observed.workers),
                before.cause(),
                before.sinceMillis());
        return with(seen, seen.mode(), isPartitioned(seen), seen.cause(), seen.sinceMillis());
    }

    /** Heartbeats are for the quorum. With {@link CapStrategy#CA}, each node counts in any case. */
    private boolean isPartitioned(CapState seen) {
        boolean onlyQuorumCounts =
                options.detection().strategy() == DetectionStrategy.HEARTBEAT && options.strategy() != CapStrategy.CA;
        return onlyQuorumCounts ? !seen.hasQuorum() : !seen.unreachable().isEmpty();
    }

    private static Position enter(CapState seen, CapMode mode, CapCause cause, boolean wereApart, long nowMillis) {
        return new Position(with(seen, mode, seen.isPartitioned(), cause, nowMillis), wereApart);
    }

    private static CapState with(CapState state, CapMode mode, boolean isPartitioned, CapCause cause, long since) {
        return new CapState(
                state.node(),
                state.strategy(),
                mode,
                state.peers(),
                isPartitioned,
                state.isDegraded(),
                state.minAvailableNodes(),
                cause,
                since);
    }
}
