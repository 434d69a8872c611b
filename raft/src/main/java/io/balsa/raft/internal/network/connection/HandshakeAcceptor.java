package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The handshake at the end that accepts the connection: it waits for a Hello, and accepts or refuses it. While the gate decides, nothing more
 * is read from the connection. A greeting may be followed by a second Hello, with which its client logs in.
 *
 * <p>The time limit does not count the time in which the handshake waits for this node. A client that was disconnected
 * then would only queue again, and the work for it would be lost.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HandshakeAcceptor extends SimpleChannelInboundHandler<ByteBuf> {
    /** Decides which connections are accepted. */
    public interface Gate {
        /**
         * Called on the event loop of the channel.
         *
         * @return completes on that event loop too. It may take a while, for example while a password is checked
         */
        CompletableFuture<Decision> decide(Hello hello, Channel channel);
    }

    /**
     * The answer to a Hello.
     *
     * @param peer the other side, for the log: a node id or a host
     * @param reply is sent to the other side
     * @param handler receives the frames after the handshake; null if the connection closes after the reply, or if
     *     that awaits a login
     * @param maxFrameBytes the largest of these frames
     * @param isTransient whether a membership change or a rejoin also causes this rejection for a while
     */
    public record Decision(
            String peer, HelloReply reply, ChannelHandler handler, int maxFrameBytes, boolean isTransient) {
        public Decision(String peer, HelloReply reply, ChannelHandler handler, int maxFrameBytes) {
            this(peer, reply, handler, maxFrameBytes, false);
        }

        public Decision transientIf(boolean condition) {
            return new Decision(peer, reply, handler, maxFrameBytes, condition);
        }
    }

    /** Set by {@link TlsAcceptor} before the Hello arrives. */
    static final AttributeKey<PeerCertificate> CERTIFICATE =
            AttributeKey.valueOf(HandshakeAcceptor.class, "certificate");

    /** The time limit is measured in this many checks. */
    private static final int CHECKS = 5;

    /** A handshake waits for this node for at most so many time limits, enough for a full queue of passwords. */
    private static final int MAX_QUEUED_LIMITS = 4;

    private final Gate gate;
    private final RefusalLog refusals;
    private final String port;
    private final long timeoutMillis;
    private ScheduledFuture<?> deadline;
    /** The checks that have found the handshake waiting for the other side, and for this node. */
    private int silentChecks;

    private int queuedChecks;
    private boolean isDeciding;
    private boolean isGreeted;
    private boolean refused;
    /** Why this connection is refused whatever it asks for; empty if the gate decides. */
    private String refusal = "";

    /** @param port the name of the port in the log, such as "client" */
    public HandshakeAcceptor(Gate gate, RefusalLog refusals, String port, long timeoutMillis) {
        this.gate = gate;
        this.refusals = refusals;
        this.port = port;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Refuses the connection when its Hello arrives.
     *
     * @param reason is sent to the other side
     */
    void refuseAll(String reason) {
        refusal = reason;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        scheduleCheck(context);
    }

    private void scheduleCheck(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(
                        () -> check(context),
                        TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / CHECKS,
                        TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        if (context.isRemoved()) {
            return;
        }
        boolean isQueued = !refused && (isDeciding || HandshakeQueues.holds(context.channel()));
        if (isQueued && ++queuedChecks >= MAX_QUEUED_LIMITS * CHECKS) {
            refuse(
                    context,
                    "SLOW",
                    (isDeciding ? "its user was not checked within " : "its handshake was not served within ")
                            + MAX_QUEUED_LIMITS * timeoutMillis + " ms");
        } else if (!isQueued && ++silentChecks >= CHECKS) {
            if (isGreeted) {
                // A client need not log in after its greeting, so this deserves no warning.
                context.close();
            } else {
                refuse(context, "SLOW", "it sent no handshake within " + timeoutMillis + " ms");
            }
        } else {
            scheduleCheck(context);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        deadline.cancel(false);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws MalformedFrameException {
        if (refused) {
            return;
        }
        Hello hello = Frames.decode(Hello.parser(), frame);
        Handshake.checkMagic(hello);
        isDeciding = true;
        FrameDecoder frames = context.pipeline().get(FrameDecoder.class);
        frames.suspend();
        CompletableFuture<Decision> decision = refusal.isEmpty()
                ? gate.decide(hello, context.channel())
                : CompletableFuture.completedFuture(refuse(hello, context.channel()));
        if (!decision.isDone()) {
            context.channel().config().setAutoRead(false);
        }
        decision.whenComplete((made, failure) -> {
            if (refused || context.isRemoved()) {
                // The time limit was over, or the other side has disconnected.
                return;
            }
            if (failure == null) {
                answer(context, made);
            } else {
                exceptionCaught(context, failure.getCause() == null ? failure : failure.getCause());
            }
            context.channel().config().setAutoRead(true);
            frames.resume();
        });
    }

    private void answer(ChannelHandlerContext context, Decision decision) {
        ByteBuf reply = Frames.encode(context.alloc(), decision.reply());
        if (decision.handler() != null) {
            context.pipeline().get(FrameDecoder.class).setMaxFrameBytes(decision.maxFrameBytes());
            context.writeAndFlush(reply);
            context.pipeline().replace(this, null, decision.handler());
        } else if (decision.reply().getAwaitsLogin()) {
            isDeciding = false;
            isGreeted = true;
            silentChecks = 0;
            context.writeAndFlush(reply);
        } else {
            refused = true;
            HelloReply.Verdict verdict = decision.reply().getVerdict();
            boolean isShownTheWay = verdict == HelloReply.Verdict.WRONG_KIND
                    && !decision.reply().getClientAddress().isEmpty();
            if (verdict != HelloReply.Verdict.WELCOME && !isShownTheWay) {
                String text = "refused a connection of " + decision.peer() + " to the " + port + " port: " + verdict
                        + ", " + decision.reply().getReason();
                if (decision.isTransient()) {
                    refusals.warnIfRecurring(decision.peer(), verdict.name(), text);
                } else {
                    refusals.warn(decision.peer(), verdict.name(), text);
                }
            }
            context.writeAndFlush(reply).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private Decision refuse(Hello hello, Channel channel) {
        HelloReply reply = HelloReply.newBuilder()
                .setVerdict(HelloReply.Verdict.WRONG_KIND)
                .setReason(hello.getAcceptsTls() ? TlsPort.NEEDS_DIAL_TLS : refusal)
                .build();
        return new Decision(hostOf(channel), reply, null, 0);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof MalformedFrameException) {
            refuse(context, "MALFORMED", "it sent " + failure.getMessage() + " instead of a handshake");
        } else if (failure instanceof TlsException && !TlsFailure.isDisconnect(failure)) {
            refuse(context, "TLS", failure.getMessage());
        } else if (failure instanceof IOException || failure instanceof TlsException) {
            // The other side disconnected before its handshake, as port scanners and health checks do. Not worth a
            // warning.
            context.close();
        } else {
            refuse(context, "FAILED", "its handshake failed with " + failure);
        }
    }

    private void refuse(ChannelHandlerContext context, String reason, String text) {
        String host = hostOf(context.channel());
        if (!refused) {
            refused = true;
            refusals.warn(host, reason, "closed a connection of " + host + " to the " + port + " port: " + text);
        }
        context.close();
    }

    /** The certificate that the other side has shown. A connection in plain text has none. */
    public static Optional<PeerCertificate> certificateOf(Channel channel) {
        return Optional.ofNullable(channel.attr(CERTIFICATE).get());
    }

    /** The address of the other side without its port. */
    public static String hostOf(Channel channel) {
        SocketAddress remote = channel.remoteAddress();
        return remote instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "an unknown host";
    }
}
