package io.balsa.cap.gossip.core;

/** What the nodes that keep a map send each other. A write that waits for other nodes is always sent at once. */
public enum Synchronization {
    /** Each write at once, and after a loss what the receiver lacks. The quickest, and the fewest bytes unless most keys change all the time. */
    DELTA,
    /** At each interval, the parts of the map that differ, whole. Many writes to one key within an interval are sent as one. */
    SNAPSHOT,
    /** At each interval, the whole map of one other node, whether it differs or not. For small maps. */
    FULL
}
