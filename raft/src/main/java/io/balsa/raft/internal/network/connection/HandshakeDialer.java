package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** The handshake at the end that opens the connection: it sends a Hello and waits for the reply. */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HandshakeDialer extends SimpleChannelInboundHandler<ByteBuf> {
    /** Receives the result, on the event loop. */
    public interface Outcome {
        /**
         * The other side accepted the connection.
         *
         * @return the handler of the frames that follow; null to close the connection, for example since another server answered than
         *     the wanted one
         */
        ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome);

        /**
         * The other side refused the connection. Called before {@link #onRefused}.
         *
         * @param text the reason that the other side gave, without control characters
         */
        default void onVerdict(HelloReply reply, String text) {}

        /**
         * The handshake failed, and the connection is closed.
         *
         * @param reason a word for the kind of failure, see {@link RefusalLog#warn}
         */
        void onRefused(String reason, String text);
    }

    public static final String SLOW = "SLOW";
    public static final String TLS = "TLS";
    private static final String CLOSED = "CLOSED";

    private final ProtocolVersions versions;
    private final int maxFrameBytes;
    private final long timeoutMillis;
    private final Outcome outcome;
    private Hello hello;
    private ScheduledFuture<?> deadline;
    private boolean followsGreeting;
    private boolean decided;

    public HandshakeDialer(
            Hello hello, ProtocolVersions versions, int maxFrameBytes, long timeoutMillis, Outcome outcome) {
        this.hello = hello;
        this.versions = versions;
        this.maxFrameBytes = maxFrameBytes;
        this.timeoutMillis = timeoutMillis;
        this.outcome = outcome;
    }

    /** Whether a server that is starting or stopping also causes this reason of {@link Outcome#onRefused}. */
    public static boolean isTransient(String reason) {
        return reason.equals(SLOW) || reason.equals(CLOSED);
    }

    /**
     * Lets a port that rejects plaintext say that this node lacks only the next step of its move. Call it before the
     * connection opens.
     */
    void announceAcceptTls() {
        hello = hello.toBuilder().setAcceptsTls(true).build();
    }

    /** Sends the Hello as soon as this handler is added, to a connection whose greeting awaits a login. */
    public HandshakeDialer afterGreeting() {
        followsGreeting = true;
        return this;
    }

    /** Why a handshake has failed with {@link #SLOW}. */
    public static String slowAfter(long millis) {
        return "no answer to the handshake within " + millis
                + " ms; it may be paused, or busy with too many other handshakes";
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (followsGreeting) {
            begin(context);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        begin(context);
        context.fireChannelActive();
    }

    private void begin(ChannelHandlerContext context) {
        context.writeAndFlush(Frames.encode(context.alloc(), hello));
        deadline = context.executor()
                .schedule(() -> fail(context, SLOW, slowAfter(timeoutMillis)), timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws MalformedFrameException {
        if (decided) {
            return;
        }
        HelloReply reply = Frames.decode(HelloReply.parser(), frame);
        HelloReply.Verdict verdict = reply.getVerdict();
        if (verdict == HelloReply.Verdict.UNSPECIFIED || verdict == HelloReply.Verdict.UNRECOGNIZED) {
            throw new MalformedFrameException("an unknown verdict");
        }
        if (verdict != HelloReply.Verdict.WELCOME) {
            String text = Handshake.reasonOf(reply, versions);
            outcome.onVerdict(reply, text);
            fail(context, verdict.name(), verdict + ": " + text);
            return;
        }
        Handshake.Welcome welcome = Handshake.readWelcome(reply, versions);
        decided = true;
        ChannelHandler next = outcome.onWelcome(context, welcome);
        if (next == null) {
            context.close();
        } else {
            context.pipeline().get(FrameDecoder.class).setMaxFrameBytes(maxFrameBytes);
            context.pipeline().replace(this, null, next);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context, CLOSED, "the connection was closed during the handshake");
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof MalformedFrameException) {
            fail(context, "MALFORMED", "it answered with " + failure.getMessage());
        } else if (failure instanceof TlsException) {
            fail(context, TlsFailure.isDisconnect(failure) ? CLOSED : TLS, failure.getMessage());
        } else if (failure instanceof IOException) {
            fail(context, CLOSED, "the handshake failed: " + Sockets.reasonOf(failure));
        } else {
            fail(context, "FAILED", "the handshake failed with " + failure);
        }
    }

    private void fail(ChannelHandlerContext context, String reason, String text) {
        if (!decided) {
            decided = true;
            outcome.onRefused(reason, text);
        }
        context.close();
    }
}
