package io.balsa.raft.internal.node.requests;

import java.time.Duration;
import java.util.List;

/**
 * Figures of a node for metrics, beside those of its status.
 *
 * @param requests one for each kind of requests
 * @param leaderUnchanged for how long the node has known its present leader; without a leader, for how long it has had none
 * @param unsyncedBytes the bytes of entries that wait for the node's disk
 */
public record NodeFigures(List<Requests> requests, Duration leaderUnchanged, long unsyncedBytes) {
    public NodeFigures {
        requests = List.copyOf(requests);
    }

    /**
     * The requests of one kind since the node started.
     *
     * @param kind {@code command}, {@code read} or {@code administration}
     * @param accepted how many the node began to work on
     * @param pending how many of them have no answer yet
     * @param failed how many were refused or failed; goes on counting
     */
    public record Requests(String kind, long accepted, int pending, FailureCounts failed) {}
}
