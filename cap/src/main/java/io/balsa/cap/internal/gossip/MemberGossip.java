package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;

/** Carries maps over the connections that the members of a cluster have for Raft. */
public final class MemberGossip implements GossipTransport {
    private final MemberMessages messages;
    private final String topic;

    /**
     * A transport for one {@link GossipDriver}.
     *
     * @param topic tells its messages from others on the same connections
     */
    public MemberGossip(MemberMessages messages, String topic) {
        this.messages = messages;
        this.topic = topic;
    }

    @Override
    public NodeId self() {
        return messages.self();
    }

    @Override
    public void start(Listener listener) {
        messages.receive(topic, listener);
    }

    @Override
    public boolean send(NodeId to, byte[] bytes) {
        return messages.send(topic, to, bytes);
    }

    @Override
    public int maxBytes() {
        return MemberMessages.MAX_BYTES;
    }

    @Override
    public void close() {
        messages.end(topic);
    }
}
