package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A port that accepts a limited number of TCP connections, of servers or clients. {@link Dialer} opens them. Further connections wait in the
 * kernel in the order of their arrival, so clients that are rejected and retry can't keep others from their handshake.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Listener {
    private static final Log LOG = Log.of(Listener.class);
    private static final int BACKLOG = 4_096;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final NetworkThreads threads;
    private final ChannelGroup connections;
    private final ConnectionSlots slots;
    private volatile Channel server;

    private Listener(NetworkThreads threads, int maxConnections, int maxSilent) {
        this.threads = threads;
        this.connections = new DefaultChannelGroup(threads.nextLoop(), true);
        this.slots = new ConnectionSlots(
                maxConnections, maxSilent, accepts -> server.config().setAutoRead(accepts));
    }

    /** Opens a port whose limit also counts the connections that have sent nothing. */
    public static Listener open(
            NetworkThreads threads, HostAndPort bind, int maxConnections, Consumer<SocketChannel> initializer) {
        return open(threads, bind, maxConnections, 0, initializer);
    }

    /**
     * Opens a port. Connections wait in the kernel until {@link #accept}.
     *
     * @param maxConnections not counting those that are {@linkplain #exempt exempt}
     * @param maxSilent how many further ones may be open that have sent nothing yet
     * @param initializer adds the handlers of a connection, see {@link ConnectionPipeline}
     * @throws UncheckedIOException if the address is in use or belongs to another machine; its message names the address
     */
    public static Listener open(
            NetworkThreads threads,
            HostAndPort bind,
            int maxConnections,
            int maxSilent,
            Consumer<SocketChannel> initializer) {
        Listener listener = new Listener(threads, maxConnections, maxSilent);
        InetSocketAddress address = resolve(bind);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(threads.group())
                .channel(Sockets.serversOf(threads.group()))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel port) {
                        acceptSeveralPerRound(port);
                    }
                })
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Dialer.WATER_MARK)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        ChannelAllocator.install(channel);
                        channel.config().setRecvByteBufAllocator(new ReadQuota(System::nanoTime, FloodQueue::of));
                        listener.add(channel);
                        initializer.accept(channel);
                    }
                });
        ChannelFuture bound = threads.begin(() -> bootstrap.bind(address)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw cannotListen(bind, bound.cause());
        }
        listener.server = bound.channel();
        // Not on the application's thread, where Netty would leave a thread local that prevents unloading.
        listener.server.eventLoop().execute(() -> listener.logFailures(bind));
        return listener;
    }

    /**
     * The address on which a port would listen. A node asks before {@link NetworkLibraries} has checked the version of
     * Netty, so the static initializers of this class must not call Netty.
     *
     * @throws UncheckedIOException if the host is unknown
     */
    public static InetSocketAddress resolve(HostAndPort bind) {
        InetSocketAddress address = new InetSocketAddress(bind.host(), bind.port());
        if (address.isUnresolved()) {
            throw cannotListen(bind, new BindException("unknown host " + bind.host()));
        }
        return address;
    }

    /**
     * With epoll, Netty accepts one connection per round of its event loop, and with NIO up to 16. At one per round,
     * the handshakes of many clients time out when the rounds are long, which is when their keep-alives need a second
     * connection.
     */
    private static void acceptSeveralPerRound(Channel port) {
        if (port.config().getRecvByteBufAllocator() instanceof DefaultMaxMessagesRecvByteBufAllocator allocator) {
            allocator.respectMaybeMoreData(false);
        }
    }

    private void logFailures(HostAndPort bind) {
        // After Netty's acceptor, which pauses the port after a failure.
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                // Otherwise Netty logs it, and runs the application's appenders on the network thread.
                LOG.warn("can't accept a connection on {}: {}", bind, failure.toString());
            }
        });
    }

    private void add(Channel channel) {
        connections.add(channel);
        slots.add(channel);
    }

    /** Stops counting a connection for the limit of its port, since another limit counts it. */
    public static void exempt(Channel channel) {
        ConnectionSlots.exempt(channel);
    }

    private static UncheckedIOException cannotListen(HostAndPort bind, Throwable cause) {
        // The JDK's own, also where Netty's library for epoll has another one.
        BindException failure = new BindException(Sockets.reasonOf(cause));
        failure.initCause(cause);
        return new UncheckedIOException("can't listen on " + bind + ": " + failure.getMessage(), failure);
    }

    /** Accepts connections from now on. */
    public void accept() {
        server.config().setAutoRead(true);
    }

    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    public ChannelGroup connections() {
        return connections;
    }

    /** Accepts no new connections. Existing ones stay. */
    public ChannelFuture stopAccepting() {
        return server.close();
    }

    /** Closes the port and all connections. Waits for this, unless called on a network thread. */
    public void close() {
        ChannelFuture serverClosed = server.close();
        var connectionsClosed = connections.close();
        if (!threads.isCurrentThreadOneOfThem()) {
            serverClosed.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            connectionsClosed.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
