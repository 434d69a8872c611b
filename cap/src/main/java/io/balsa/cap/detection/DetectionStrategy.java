package io.balsa.cap.detection;

/** How a node finds out which members it can reach. All nodes of a cluster have the same strategy. */
public enum DetectionStrategy {
    /** Each node tells all others that it runs, and which nodes it hears. The cheapest strategy; it detects the loss of the quorum. */
    HEARTBEAT,
    /** Each node asks all others. Tells most quickly about each member. */
    PING,
    /**
     * Each node asks one other at a time, and through others if that does not answer. A member that can't be reached is suspected first
     * and may object. Costs the same for each node however many there are, and tells a cut line from a node that is gone.
     */
    GOSSIP
}
