package io.balsa.cap.gossip;

/** How many nodes have a write before it is acknowledged, or are asked by a read. */
public enum Copies {
    /** This node alone. Always possible, and at once. */
    ONE,
    /** More than half of the members. A read then sees each write that had as many, unless a node has restarted or joined since. */
    QUORUM,
    /** Each member. */
    ALL;

    /** The number of nodes, this one among them. */
    public int of(int members) {
        return switch (this) {
            case ONE -> 1;
            case QUORUM -> members / 2 + 1;
            case ALL -> members;
        };
    }
}
