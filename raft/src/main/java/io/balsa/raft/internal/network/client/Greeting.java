package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.Dialer;
import io.balsa.raft.internal.network.connection.HandshakeDialer;
import io.balsa.raft.internal.network.connection.IdleCheck;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Asks a server to which cluster it belongs, by a handshake without a request. The server gets no credentials, since to check a password costs
 * it some effort. A client that will use the server keeps the connection, and logs in on it.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class Greeting implements HandshakeDialer.Outcome {
    private final CompletableFuture<Optional<Handshake.Welcome>> answer = new CompletableFuture<>();

    private final boolean willLogIn;

    /** The handler of the connection while it awaits the login; otherwise null. Set on its event loop. */
    private volatile ChannelHandlerContext kept;

    private Greeting(boolean willLogIn) {
        this.willLogIn = willLogIn;
    }

    /**
     * Connects to a server, and disconnects after its answer.
     *
     * @return always completed normally; empty if the server can't be reached, or refuses such a client
     */
    static CompletableFuture<Optional<Handshake.Welcome>> send(
            HostAndPort address, ServiceConnectionLimits limits, Tls tls, NetworkThreads threads) {
        return begin(address, limits, tls, threads, false).answer;
    }

    /** @param willLogIn whether to keep the connection for {@link #take}. The server closes it after a few seconds */
    static Greeting begin(
            HostAndPort address, ServiceConnectionLimits limits, Tls tls, NetworkThreads threads, boolean willLogIn) {
        Greeting greeting = new Greeting(willLogIn);
        threads.resolve(address.host()).whenComplete((addresses, failure) -> {
            EventLoop loop = threads.nextLoop();
            // The client may have closed during the lookup, and Netty would log an error.
            if (failure == null && !loop.isShuttingDown()) {
                greeting.connect(address, addresses[0], limits, tls, loop);
            } else {
                greeting.answer.complete(Optional.empty());
            }
        });
        return greeting;
    }

    /** See {@link #send}. */
    CompletableFuture<Optional<Handshake.Welcome>> answer() {
        return answer;
    }

    /** Whether its connection is still opening, or awaits the login. */
    boolean isUsable() {
        ChannelHandlerContext handler = kept;
        return !answer.isDone() || (handler != null && handler.channel().isActive());
    }

    /**
     * Hands over the connection. Call it once, in a task of this loop that follows the answer.
     *
     * @return its last handler, which the caller replaces; empty if it has closed, or belongs to another loop
     */
    Optional<ChannelHandlerContext> take(EventLoop loop) {
        return Optional.ofNullable(kept)
                .filter(handler -> handler.channel().isActive()
                        && handler.channel().eventLoop().equals(loop));
    }

    static Hello hello(ProtocolVersions versions, boolean willLogIn) {
        return Handshake.clientHello("", "", Optional.empty(), versions).toBuilder()
                .setPurpose(Hello.Purpose.GREETING)
                .setWillLogIn(willLogIn)
                .build();
    }

    private void connect(
            HostAndPort address, InetAddress host, ServiceConnectionLimits limits, Tls tls, EventLoop loop) {
        ProtocolVersions versions = ProtocolVersions.CURRENT;
        long timeoutMillis = willLogIn ? limits.queuedHandshakeMillis() : limits.handshakeTimeoutMillis();
        HandshakeDialer handshake =
                new HandshakeDialer(hello(versions, willLogIn), versions, limits.maxFrameBytes(), timeoutMillis, this);
        try {
            Dialer.connect(
                            loop,
                            new InetSocketAddress(host, address.port()),
                            limits.connectTimeoutMillis(),
                            channel -> ConnectionPipeline.ofDialer(
                                    channel, tls, address.host(), 3 * limits.keepAliveMillis(), handshake))
                    .addListener(connected -> {
                        if (!connected.isSuccess()) {
                            answer.complete(Optional.empty());
                        }
                    });
        } catch (RejectedExecutionException closed) {
            answer.complete(Optional.empty());
        }
    }

    @Override
    public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
        if (willLogIn && welcome.reply().getAwaitsLogin()) {
            return new AwaitingLogin(welcome);
        }
        answer.complete(Optional.of(welcome));
        return null;
    }

    /** Holds the connection until it is taken. A server sends nothing meanwhile. */
    private final class AwaitingLogin extends SimpleChannelInboundHandler<Object> {
        private final Handshake.Welcome welcome;

        AwaitingLogin(Handshake.Welcome welcome) {
            this.welcome = welcome;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            kept = context;
            answer.complete(Optional.of(welcome));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object frame) {
            context.close();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == IdleCheck.SILENT) {
                context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            context.close();
        }
    }

    @Override
    public void onRefused(String reason, String text) {
        answer.complete(Optional.empty());
    }
}
