package io.balsa.raft.node;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.time.Instant;

/**
 * A time for which a node knew one leader. Another node may have heard of this leader earlier or later, or not at all.
 *
 * @param began when this node heard of the leader, by the time of day that its machine had then
 * @param lasted until the node last heard from the leader, or stopped leading itself; for the present leader until now
 * @param leaderlessBefore the time from the end of the previous leadership to this one; before the first one, since the
 *     node started
 */
public record Leadership(NodeId leader, long term, Instant began, Duration lasted, Duration leaderlessBefore) {}
