package io.balsa.raft.internal.network.connection;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

/**
 * Marks a connection while its handshake waits for this node: for a slot, or for the thread that computes keys. That
 * time is not the other side's fault, so {@link HandshakeAcceptor} does not count it. Thread-safe.
 */
final class HandshakeQueues {
    private static final AttributeKey<Boolean> IS_QUEUED = AttributeKey.valueOf(HandshakeQueues.class, "isQueued");

    private HandshakeQueues() {}

    static void enter(Channel channel) {
        channel.attr(IS_QUEUED).set(true);
    }

    static void leave(Channel channel) {
        channel.attr(IS_QUEUED).set(false);
    }

    static boolean holds(Channel channel) {
        return Boolean.TRUE.equals(channel.attr(IS_QUEUED).get());
    }
}
