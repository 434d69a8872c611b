package io.balsa.raft.internal.network.peer;

import com.google.protobuf.UnsafeByteOperations;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.port.MemberMessages;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Sends member messages on the connections that carry Raft's messages. It writes at most {@link #MAX_BYTES} at a time, or a single message,
 * so a message of Raft never waits for more than that.
 */
final class NettyMemberMessages implements MemberMessages {
    /** At most this many bytes wait for one member. A message of the maps, which has up to 1/32 of the heap, must fit. */
    private static final long MAX_WAITING_BYTES =
            Math.min(64L << 20, Math.max(8L << 20, Runtime.getRuntime().maxMemory() / 32));

    private static final Log LOG = Log.of(NettyMemberMessages.class);

    private final NodeId self;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();
    private final Map<NodeId, Outbox> outboxes = new ConcurrentHashMap<>();
    private final Set<NodeId> tooOld = new ConcurrentSkipListSet<>();

    NettyMemberMessages(NodeId self) {
        this.self = self;
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public void receive(String topic, Receiver receiver) {
        if (receivers.putIfAbsent(topic, receiver) != null) {
            throw new IllegalStateException("the topic '" + topic + "' has a receiver already");
        }
        outboxes.keySet().forEach(receiver::connected);
    }

    @Override
    public void end(String topic) {
        receivers.remove(topic);
    }

    @Override
    public Set<NodeId> tooOld() {
        return new TreeSet<>(tooOld);
    }

    @Override
    public boolean send(String topic, NodeId to, byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a message of " + bytes.length + " bytes, where at most " + MAX_BYTES + " are allowed");
        }
        Outbox outbox = outboxes.get(to);
        return outbox != null
                && outbox.send(PeerFrame.newBuilder()
                        .setMemberMessage(PeerFrame.MemberMessage.newBuilder()
                                .setTopic(topic)
                                .setData(UnsafeByteOperations.unsafeWrap(bytes)))
                        .build());
    }

    // ---- called by the connections ---------------------------------------------------------------------------------

    /** A member has accepted the connection of this server. */
    void opened(NodeId member, Channel channel, boolean takesMemberMessages) {
        if (!takesMemberMessages) {
            if (tooOld.add(member) && !receivers.isEmpty()) {
                LOG.warn(
                        "node {} runs a version of Balsa that can't receive messages of {}: update it",
                        member,
                        receivers.keySet());
            }
            return;
        }
        tooOld.remove(member);
        outboxes.put(member, new Outbox(member, channel));
        receivers.values().forEach(receiver -> receiver.connected(member));
    }

    /** The connection to a member accepts bytes again. */
    void writable(NodeId member) {
        Outbox outbox = outboxes.get(member);
        if (outbox != null) {
            outbox.write();
        }
    }

    /** The connection to a member has ended. */
    void closed(NodeId member) {
        tooOld.remove(member);
        if (outboxes.remove(member) != null) {
            receivers.values().forEach(receiver -> receiver.disconnected(member));
        }
    }

    /** See {@link Receiver#signOfLife}. */
    void signOfLife(NodeId member) {
        receivers.values().forEach(receiver -> receiver.signOfLife(member));
    }

    /** A member sent a message. */
    void arrived(NodeId from, PeerFrame.MemberMessage message) {
        Receiver receiver = receivers.get(message.getTopic());
        if (receiver != null) {
            receiver.received(from, message.getData().toByteArray());
        }
    }

    /** The messages that wait for one connection. */
    // The handlers of the connection notice when a write or a close fails.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static final class Outbox {
        private final NodeId member;
        private final Channel channel;
        private final Queue<PeerFrame> waiting = new ArrayDeque<>();
        private long waitingBytes;
        private boolean isWriting;

        Outbox(NodeId member, Channel channel) {
            this.member = member;
            this.channel = channel;
        }

        private static int size(PeerFrame frame) {
            return frame.getMemberMessage().getData().size();
        }

        synchronized boolean send(PeerFrame frame) {
            if (waitingBytes + size(frame) > MAX_WAITING_BYTES) {
                return false;
            }
            waitingBytes += size(frame);
            waiting.add(frame);
            write();
            return true;
        }

        /** Writes the next messages, and more when these are sent. */
        synchronized void write() {
            if (isWriting || waiting.isEmpty() || !channel.isWritable()) {
                return;
            }
            isWriting = true;
            try {
                writeSome();
            } catch (RuntimeException | OutOfDirectMemoryError failure) {
                LOG.warn("could not send to node {}: closing the connection", member, failure);
                channel.close();
            }
        }

        private void writeSome() {
            ByteBuf frames = channel.alloc().ioBuffer();
            try {
                do {
                    PeerFrame frame = waiting.remove();
                    waitingBytes -= size(frame);
                    Frames.write(frame, frames);
                } while (!waiting.isEmpty() && frames.readableBytes() + size(waiting.peek()) <= MAX_BYTES);
                channel.writeAndFlush(frames.retain()).addListener(sent -> written());
            } finally {
                frames.release();
            }
        }

        private synchronized void written() {
            isWriting = false;
            write();
        }
    }
}
