package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.util.Set;

/**
 * Carries messages of other parts of Balsa than Raft between the members, on the connections of Raft. The messages to one member arrive in
 * the order in which they were sent, but any of them may be lost. Thread-safe.
 */
public interface MemberMessages {
    /** The largest message, in bytes. */
    int MAX_BYTES = 64 << 10;

    /** Receives the messages of one topic. Called on network threads, so the methods must not block. */
    interface Receiver {
        /** A member sent a message. */
        void received(NodeId from, byte[] bytes);

        /** This server has connected to a member. Called again for each new connection. */
        void connected(NodeId to);

        /** The connection to a member has ended. Messages to it are dropped until the next one. */
        void disconnected(NodeId to);

        /** A member runs, but slow frames may delay its messages. */
        default void signOfLife(NodeId from) {}
    }

    /** This server. */
    NodeId self();

    /**
     * Delivers the messages of a topic from now on. The receiver is told at once which members are connected.
     *
     * @throws IllegalStateException if the topic has a receiver already
     */
    void receive(String topic, Receiver receiver);

    /** Drops the messages of a topic from now on. */
    void end(String topic);

    /** The connected members whose version of Balsa is too old to receive these messages. */
    Set<NodeId> tooOld();

    /**
     * Sends a message, or drops it.
     *
     * @param bytes at most {@link #MAX_BYTES}. Must not be changed after the call
     * @return false if the message was dropped, since the member is not connected or too old, or too many bytes wait for it
     */
    boolean send(String topic, NodeId to, byte[] bytes);
}
