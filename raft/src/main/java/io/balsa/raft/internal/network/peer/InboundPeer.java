package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.connection.IdleCheck;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.PeerCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The last handler of a connection that a peer opened to this server. It receives the messages of that peer, for all groups. */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class InboundPeer extends SimpleChannelInboundHandler<ByteBuf> implements PeerGate.Session {
    /** Receives the messages, on the event loop. Must not block. */
    @FunctionalInterface
    interface Receiver {
        /** Messages that can't be processed now may be dropped, since Raft sends newer ones later. */
        void onMessage(String group, Message message);

        /** The peer is alive, and describes itself and the data directories that it knows. */
        default void onKeepAlive(PeerFrame.KeepAlive news) throws MalformedFrameException {}

        /** The peer sent a message that is not of Raft; see {@link NettyMemberMessages}. */
        default void onMemberMessage(PeerFrame.MemberMessage message) {}

        /** The peer's frames arrive slowly; see {@link FrameDelay}. */
        default void onSlowFrames() {}

        /** The groups for which this server's signs of life don't count; see {@link StoppedGroups}. */
        default List<Integer> stoppedGroups() {
            return List.of();
        }
    }

    private static final PeerFrame KEEP_ALIVE_REPLY = PeerFrame.newBuilder()
            .setKeepAlive(PeerFrame.KeepAlive.getDefaultInstance())
            .build();

    private final NodeId self;
    private final NodeId peer;
    private final Receiver receiver;
    private final RefusalLog refusals;
    private volatile long lastReadNanos = System.nanoTime();

    // Used on the event loop only.
    private final FrameDelay delay = new FrameDelay();
    private FrameDecoder frames;
    private boolean isCheckScheduled;

    /** The bytes that the current read has brought, and whether it has completed a frame. */
    private long readBytes;

    private boolean hasFrame;

    InboundPeer(NodeId self, NodeId peer, Receiver receiver, RefusalLog refusals) {
        this.self = self;
        this.peer = peer;
        this.receiver = receiver;
        this.refusals = refusals;
    }

    @Override
    public long lastReadNanos() {
        return lastReadNanos;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        frames = context.pipeline().get(FrameDecoder.class);
        // In front of TLS, which passes on nothing until a record of up to 16 KiB is complete.
        context.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext first, Object message) {
                readBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
                first.fireChannelRead(message);
            }
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws MalformedFrameException {
        if (!context.channel().isActive()) {
            return;
        }
        hasFrame = true;
        PeerCodec.Received received = PeerCodec.decode(bytes);
        if (received.message() != null) {
            deliver(received.group(), received.message());
        } else if (received.memberMessage() != null) {
            receiver.onMemberMessage(received.memberMessage());
        } else {
            receiver.onKeepAlive(received.keepAlive());
            reply(context, received.keepAlive().getSlowFrames() ? signOfLife() : KEEP_ALIVE_REPLY);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        long now = System.nanoTime();
        if (hasFrame) {
            lastReadNanos = now;
        }
        if (readBytes > 0) {
            watch(context, delay.read(readBytes, !hasFrame || frames.isInsideFrame(), now));
        }
        readBytes = 0;
        hasFrame = false;
        context.fireChannelReadComplete();
    }

    /** Reports slow frames, and checks again while one is incomplete. */
    private void watch(ChannelHandlerContext context, boolean isSlow) {
        if (isSlow) {
            // The peer's keep-alive waits behind its frames, and without a response it would close this connection.
            reply(context, delay.isTrickle() ? KEEP_ALIVE_REPLY : signOfLife());
            if (!delay.isTrickle()) {
                receiver.onSlowFrames();
            }
        }
        if (delay.isInsideFrame() && !isCheckScheduled) {
            isCheckScheduled = true;
            context.executor().schedule(() -> check(context), FrameDelay.SLOW_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void check(ChannelHandlerContext context) {
        isCheckScheduled = false;
        if (context.channel().isActive()) {
            watch(context, delay.waited(System.nanoTime()));
        }
    }

    private PeerFrame signOfLife() {
        return PeerFrame.newBuilder()
                .setKeepAlive(PeerFrame.KeepAlive.newBuilder()
                        .setSlowFrames(true)
                        .addAllStoppedGroups(receiver.stoppedGroups()))
                .build();
    }

    private static void reply(ChannelHandlerContext context, PeerFrame keepAlive) {
        if (context.channel().isWritable()) {
            context.writeAndFlush(Frames.encode(context.alloc(), keepAlive));
        }
    }

    private void deliver(String group, Message message) throws MalformedFrameException {
        // The handshake has identified the peer. It must not send messages under the id of another server.
        if (!isOn(peer, message.from(), group) || !isOn(self, message.to(), group)) {
            throw new MalformedFrameException("a message from " + message.from() + " to " + message.to());
        }
        receiver.onMessage(group, message);
    }

    /** One of many groups may have a later replica on a server; see {@link NettyGroupTransports#hostReplicas}. */
    private static boolean isOn(NodeId server, NodeId member, String group) {
        return member.equals(server) || (!group.isEmpty() && member.name().equals(server.value()));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == IdleCheck.SILENT) {
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof MalformedFrameException) {
            refusals.warn(
                    peer.value(),
                    "MALFORMED",
                    "closed a connection of node " + peer + ": it sent " + failure.getMessage());
        } else if (!(failure instanceof IOException)) {
            refusals.warn(peer.value(), "FAILED", "closed a connection of node " + peer + ": " + failure);
        }
        context.close();
    }
}
