package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;

/** A comparison of the whole map with that of another node, one part after the other. */
final class MapComparison {
    /** Counts the comparisons of this node. An answer that belongs to an earlier one says nothing. */
    final long number;

    final NodeId with;
    /** Whether also parts are fetched that are the same. */
    final boolean isOfAll;
    /** The parts before this one are compared. */
    int next;
    /** What the other node had seen when it sent the first part; null before. */
    VersionVector seenAtFirst;
    /** Whether the other node has announced writes since it sent the first part. */
    boolean isOutdated;
    /** Whether a part has come since the last look. */
    boolean advances = true;
    /** When the last part had come, as of the last look. */
    long advancedMillis;

    MapComparison(long number, NodeId with, boolean isOfAll, long nowMillis) {
        this.number = number;
        this.with = with;
        this.isOfAll = isOfAll;
        advancedMillis = nowMillis;
    }
}
