package io.balsa.raft.internal.network.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** Opens TCP connections, for servers and for clients. {@link Listener} accepts them. */
public final class Dialer {
    /** Of the connections in both directions. */
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private Dialer() {}

    /**
     * Starts to connect to a resolved address.
     *
     * @param initializer adds the handlers of the connection, see {@link ConnectionPipeline}
     */
    public static ChannelFuture connect(
            EventLoop loop, InetSocketAddress address, long timeoutMillis, Consumer<SocketChannel> initializer) {
        return bootstrap(loop, timeoutMillis, initializer).connect(address);
    }

    static Bootstrap bootstrap(EventLoop loop, long timeoutMillis, Consumer<SocketChannel> initializer) {
        return new Bootstrap()
                .group(loop)
                .channel(Sockets.clientsOf(loop))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeoutMillis))
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        ChannelAllocator.install(channel);
                        initializer.accept(channel);
                    }
                });
    }
}
