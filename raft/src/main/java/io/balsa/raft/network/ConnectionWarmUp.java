package io.balsa.raft.network;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.proto.HelloReply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Initializes the classes that a client's first connection needs, for a process that can do so on spare CPUs. It connects to nothing. The two
 * methods use different libraries, so they may run in parallel.
 */
public final class ConnectionWarmUp {
    private static final long TIMEOUT_MILLIS = 1_000;

    private ConnectionWarmUp() {}

    /** Passes an empty frame through a Netty channel that is never connected. Leaves no thread or socket behind. */
    public static void channels() {
        try (NetworkThreads threads = NetworkThreads.create("warm-up", 1)) {
            CompletableFuture<?> unused = threads.resolve("127.0.0.1");
            Channel channel = Dialer.bootstrap(threads.nextLoop(), TIMEOUT_MILLIS, created -> created.pipeline()
                            .addLast(new IdleCheck(TIMEOUT_MILLIS), new FrameDecoder(), new Discard()))
                    .register()
                    .syncUninterruptibly()
                    .channel();
            channel.pipeline().fireChannelRead(channel.alloc().ioBuffer().writeInt(0));
        }
    }

    /** Encodes and decodes the Protobuf messages of a handshake and a request. */
    public static void frames() {
        try {
            byte[] unused = Handshake.clientHello("", "", Optional.empty(), ProtocolVersions.CURRENT)
                    .toByteArray();
            Frames.parse(HelloReply.parser(), new byte[0]);
            ClientCodec.encode(1, new ClientRequest.Status());
            ClientCodec.decodeResponse(ClientCodec.encode(1, new ClientResponse.Invalid("warm-up")));
        } catch (MalformedFrameException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static final class Discard extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            // The superclass releases it.
        }
    }
}
