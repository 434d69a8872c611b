package io.balsa.raft.internal.node.transfer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a follower blames the sender of a checkpoint that it can't use. The fault may be its own, so that takes two rejections in a
 * row, and it blames one member at a time. Used by {@link SnapshotReceiver} only.
 */
final class CheckpointBlame {
    /** As long as the blamed member reports a problem. */
    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Clock clock;
    private NodeId lastRejected;
    private NodeId blamed;
    private long blamedNanos;

    CheckpointBlame(Clock clock) {
        this.clock = clock;
    }

    /** Notes a rejection, and returns whether the sender is blamed for it. */
    boolean rejected(NodeId sender) {
        long now = clock.nanoTime();
        boolean isBlamed = sender.equals(lastRejected)
                && (blamed == null || blamed.equals(sender) || now - blamedNanos >= EXPIRY_NANOS);
        lastRejected = sender;
        if (isBlamed) {
            blamed = sender;
            blamedNanos = now;
        }
        return isBlamed;
    }

    void accepted() {
        lastRejected = null;
        blamed = null;
    }
}
