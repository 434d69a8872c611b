package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.Dialer;
import io.balsa.raft.internal.network.connection.HandshakeDialer;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Asks a server to which cluster it belongs, by a handshake without a request. The server gets no credentials, since to check a password costs
 * it some effort.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class Greeting implements HandshakeDialer.Outcome {
    private final CompletableFuture<Optional<Handshake.Welcome>> answer = new CompletableFuture<>();

    private Greeting() {}

    /**
     * Connects to a server, and disconnects after its answer.
     *
     * @return always completed normally; empty if the server can't be reached, or refuses such a client
     */
    static CompletableFuture<Optional<Handshake.Welcome>> send(
            HostAndPort address, ServiceConnectionLimits limits, Tls tls, NetworkThreads threads) {
        Greeting greeting = new Greeting();
        threads.resolve(address.host()).whenComplete((addresses, failure) -> {
            EventLoop loop = threads.nextLoop();
            // The client may have closed during the lookup, and Netty would log an error.
            if (failure == null && !loop.isShuttingDown()) {
                greeting.connect(address, addresses[0], limits, tls, loop);
            } else {
                greeting.answer.complete(Optional.empty());
            }
        });
        return greeting.answer;
    }

    static Hello hello(ProtocolVersions versions) {
        return Handshake.clientHello("", "", Optional.empty(), versions).toBuilder()
                .setPurpose(Hello.Purpose.GREETING)
                .build();
    }

    private void connect(
            HostAndPort address, InetAddress host, ServiceConnectionLimits limits, Tls tls, EventLoop loop) {
        ProtocolVersions versions = ProtocolVersions.CURRENT;
        HandshakeDialer handshake = new HandshakeDialer(
                hello(versions), versions, limits.maxFrameBytes(), limits.handshakeTimeoutMillis(), this);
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

    /** Closes the connection. */
    @Override
    public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
        answer.complete(Optional.of(welcome));
        return null;
    }

    @Override
    public void onRefused(String reason, String text) {
        answer.complete(Optional.empty());
    }
}
