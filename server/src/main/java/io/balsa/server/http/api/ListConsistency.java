package io.balsa.server.http.api;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.EmbeddedCapNode;
import io.balsa.cap.ResourceKind;
import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.node.CoordinationNode;

/**
 * The consistency of a list whose request names none: linearizable, unless the node's section {@code cap} asks for
 * less.
 */
final class ListConsistency {
    private ListConsistency() {}

    static ReadConsistency ofKeys(CoordinationNode node) {
        return EmbeddedCapNode.managerOf(node).map(ListConsistency::configured).orElse(ReadConsistency.LINEARIZABLE);
    }

    static ReadConsistency ofService(CoordinationNode node, String name) {
        boolean needsNoQuorum = EmbeddedCapNode.managerOf(node)
                .filter(cap -> cap.options().rules().strategyOf(ResourceKind.SERVICE, name) == CapStrategy.AP)
                .isPresent();
        return needsNoQuorum ? ReadConsistency.LOCAL : ofKeys(node);
    }

    private static ReadConsistency configured(CapManager cap) {
        boolean servesOwnState = cap.requests().isDegraded()
                && cap.options().availability().degradation().strategy() == DegradationStrategy.READ_REPLICA;
        return servesOwnState
                ? ReadConsistency.LOCAL
                : cap.options().consistency().level().readConsistency();
    }

    /**
     * For the further reads of one list. They see at least the state of its first read, and need no round of
     * heartbeats.
     */
    static ReadConsistency after(ReadConsistency first) {
        return first == ReadConsistency.LOCAL ? first : ReadConsistency.SESSION;
    }
}
