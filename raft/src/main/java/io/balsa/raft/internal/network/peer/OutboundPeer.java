package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.IdleCheck;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The last handler of a connection that this server opened to a peer. It sends keep-alives and notices when the connection breaks. The
 * peer sends nothing on it but keep-alives in response. So these never wait behind the peer's own frames, which travel
 * on the other connection.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class OutboundPeer extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Log LOG = Log.of(OutboundPeer.class);

    /** With several keep-alives in each timeout, the connection survives if a pause of one server delays some of them. */
    private static final int KEEP_ALIVES_PER_TIMEOUT = 4;

    private static final long MEMBER_TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerConnections all;
    private final PeerConnection connection;
    private final long connectedNanos = System.nanoTime();
    private ScheduledFuture<?> keepAlive;

    /** Whether slow frames of the peer have arrived since its last sign of life. */
    private boolean awaitsSignOfLife;

    /** When Raft's messages last began to go before member messages; empty right after those have gone first. */
    private OptionalLong raftFirstNanos = OptionalLong.empty();

    OutboundPeer(PeerConnections all, PeerConnection connection) {
        this.all = all;
        this.connection = connection;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        long period = Math.max(1, all.limits().idleTimeoutMillis() / KEEP_ALIVES_PER_TIMEOUT);
        keepAlive =
                context.executor().scheduleAtFixedRate(() -> sendKeepAlive(context), 0, period, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        keepAlive.cancel(false);
    }

    /**
     * Sends one even while many bytes wait. That may last for longer than the timeout, and without an answer this
     * server would close a connection that works.
     */
    private void sendKeepAlive(ChannelHandlerContext context) {
        context.writeAndFlush(Frames.encode(context.alloc(), all.keepAlive(false)));
    }

    /**
     * Asks for a sign of life, since the peer's frames arrive slowly. Their bytes are none: its kernel keeps sending
     * them after its process has died or frozen. Called on the event loop.
     */
    void probe(Channel channel) {
        awaitsSignOfLife = true;
        // Otherwise this server's frames are slow too, and the peer responds without being asked.
        if (channel.isWritable()) {
            channel.writeAndFlush(Frames.encode(channel.alloc(), all.keepAlive(true)));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws MalformedFrameException {
        PeerFrame frame = Frames.decode(PeerFrame.parser(), bytes);
        FrameChecks.require(frame.hasKeepAlive(), "a message on a connection that this server opened");
        if (awaitsSignOfLife && frame.getKeepAlive().getSlowFrames()) {
            awaitsSignOfLife = false;
            all.signOfLife(connection.peer(), frame.getKeepAlive());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            if (takeMembersTurn()) {
                all.memberMessages().writable(connection.peer());
            }
            connection.outbox().drain();
            all.memberMessages().writable(connection.peer());
        }
        context.fireChannelWritabilityChanged();
    }

    /**
     * Lets member messages go first once a second, but never twice in a row. A long catch-up fills the connection at
     * each chance, and would otherwise hold back health reports, and the heartbeats that keep idle groups asleep.
     */
    private boolean takeMembersTurn() {
        long now = System.nanoTime();
        long since = raftFirstNanos.orElse(now);
        boolean isTurn = now - since >= MEMBER_TURN_NANOS;
        raftFirstNanos = isTurn ? OptionalLong.empty() : OptionalLong.of(since);
        return isTurn;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == IdleCheck.SILENT) {
            LOG.debug("node {} is silent: closing the connection", connection.peer());
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        Channel channel = context.channel();
        connection.lost(channel, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - connectedNanos));
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof MalformedFrameException) {
            all.refusals()
                    .warn(
                            connection.peer().value(),
                            "MALFORMED",
                            "closed the connection to node " + connection.peer() + ": it sent " + failure.getMessage());
        } else {
            LOG.debug("the connection to node {} failed", connection.peer(), failure);
        }
        context.close();
    }
}
