package io.balsa.cap;

import io.balsa.cap.gossip.Copies;
import java.util.Objects;

/**
 * What callers get unless they ask for something else.
 *
 * @param level of reads
 * @param replicationFactor how many nodes must have a copy at least; from 1. Every node has one, so this is the least size of a cluster
 * @param write how many nodes acknowledge a write
 * @param read how many nodes a read asks
 */
public record ConsistencyOptions(ConsistencyLevel level, int replicationFactor, Copies write, Copies read) {
    /**
     * Checks what belongs together.
     *
     * @throws IllegalArgumentException if one node shall be enough for strong consistency
     */
    public ConsistencyOptions {
        Objects.requireNonNull(level, "level");
        if (replicationFactor < 1) {
            throw new IllegalArgumentException("the replication factor is at least 1, not " + replicationFactor);
        }
        if (level == ConsistencyLevel.STRONG && (write == Copies.ONE || read == Copies.ONE)) {
            throw new IllegalArgumentException(
                    "one node can't give the level strong: another part of the cluster may have a newer value;"
                            + " use quorum or all, or the level weak or eventual");
        }
    }

    /** The usual options of a strategy: for {@link CapStrategy#AP}, one node is enough, so that every part goes on. */
    public static ConsistencyOptions of(CapStrategy strategy) {
        return strategy == CapStrategy.AP
                ? new ConsistencyOptions(ConsistencyLevel.EVENTUAL, 1, Copies.ONE, Copies.ONE)
                : new ConsistencyOptions(ConsistencyLevel.STRONG, 1, Copies.QUORUM, Copies.QUORUM);
    }

    /**
     * Checks that a cluster has as many nodes as there shall be copies.
     *
     * @throws IllegalArgumentException if it has fewer
     */
    public void requireNodes(int nodes) {
        if (nodes < replicationFactor) {
            throw new IllegalArgumentException(CapKey.REPLICATION_FACTOR.path() + ": " + replicationFactor
                    + " copies need as many nodes, but the cluster has " + nodes
                    + "; add nodes, or lower it, also where it is spelled "
                    + String.join(" or ", CapKey.REPLICATION_FACTOR.aliases()));
        }
    }
}
