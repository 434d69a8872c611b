package io.balsa.raft.internal.node;

import io.balsa.raft.internal.state.hosted.BatchService;

/** Gives a simulated application what a node otherwise gives only to a hosted machine. */
public final class NodeBatches {
    private NodeBatches() {}

    public static BatchService of(RaftNode node) {
        return node.requests::submitBatch;
    }
}
