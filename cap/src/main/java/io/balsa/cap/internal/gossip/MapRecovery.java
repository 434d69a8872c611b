package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.NodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Brings the maps of a node to the same state as those of the other members after they were apart: this node takes over all that each of them
 * has, and each of them takes over what this node has. Writes that are made meanwhile do not delay it. Thread-safe.
 */
public final class MapRecovery {
    private final GossipDriver node;
    /** Null before the first one. */
    private CompletableFuture<Void> attempt;

    public MapRecovery(GossipDriver node) {
        this.node = node;
    }

    /**
     * Begins anew with the next call of {@link #isDone}. An earlier attempt does not count any more.
     *
     * @param takesAll whether the node also fetches the whole maps of another member, and not only what differs
     */
    public synchronized void begin(boolean takesAll) {
        if (takesAll) {
            node.takeAll();
        }
        attempt = null;
    }

    /**
     * Whether it has come to its end. After an attempt that failed, since a member could not be reached or did not answer, another begins.
     *
     * @param apart members that are not waited for
     */
    public synchronized boolean isDone(Set<NodeId> apart) {
        if (attempt == null || attempt.isCompletedExceptionally()) {
            attempt = node.agree(apart);
        }
        return attempt.isDone() && !attempt.isCompletedExceptionally() && !node.isTakingAll();
    }
}
