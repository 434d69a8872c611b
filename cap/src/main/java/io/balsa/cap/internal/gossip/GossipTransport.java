package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;

/**
 * Carries bytes between the nodes that keep a map. Messages to a node arrive in their order; any of them may be lost, also while the
 * node is connected. Thread-safe.
 */
public interface GossipTransport extends AutoCloseable {
    /** Hears of messages and connections, on any thread. The calls are short and never block, and messages are not changed afterwards. */
    interface Listener extends MemberMessages.Receiver {}

    /** This node. */
    NodeId self();

    /** Begins to tell a listener: first of the nodes that are connected, then of what changes. Called once. */
    void start(Listener listener);

    /**
     * Sends a message, or drops it.
     *
     * @param bytes at most {@link #maxBytes()}, not to be changed afterwards
     * @return false if it was dropped, because the node is not connected or too much waits for it
     */
    boolean send(NodeId to, byte[] bytes);

    /** The largest message, in bytes; at least 64 KiB. */
    int maxBytes();

    /** Ends what {@link #start} began. The connections stay if others use them. */
    @Override
    void close();
}
