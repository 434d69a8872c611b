package io.balsa.server.http;

import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.MemoryBudget;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/**
 * Serves {@link Pages} by HTTP. It has threads of its own: one for all connections, and six that make the pages that take time.
 * Its requests delay neither the node nor the clients of the other ports.
 */
// The handlers of a connection notice when a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpPort implements AutoCloseable {
    private static final int PAGE_THREADS = 2;
    private static final int MAX_WAITING_PAGES = 32;
    private static final long CLOSE_SECONDS = 2;

    /** The kernel would take megabytes per connection, and then show the progress of a slow reader only in steps of that size. */
    private static final int SEND_BUFFER_BYTES = 128 << 10;

    private final Pages pages;
    private final PortLimits limits;
    private final Optional<TlsContext> tls;
    private final HostNames hostNames;
    private final Predicate<InetAddress> isLoopback;
    private final Connections places;
    private final EventLoopGroup network;
    private final ThreadPoolExecutor makers;
    /** Apart from the others, since without a leader each page waits for its timeout. */
    private final ThreadPoolExecutor waiters = threads("balsa-http-waiting-pages", MAX_WAITING_PAGES);

    /** Apart from the others, so that operators do not wait behind lists. */
    private final ThreadPoolExecutor essentialWaiters = threads("balsa-http-essential-pages", MAX_WAITING_PAGES);

    /** The port opens before its node, and has a budget of its own until then. */
    private volatile PortMemory memory = PortMemory.of(MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES));

    /** Empty until the node has started. */
    private volatile Optional<SecurityMeter> security = Optional.empty();

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final List<Channel> ports = new ArrayList<>();

    private HttpPort(
            Pages pages,
            PortLimits limits,
            Optional<TlsContext> tls,
            HostNames hostNames,
            Predicate<InetAddress> isLoopback) {
        this.hostNames = hostNames;
        this.isLoopback = isLoopback;
        this.pages = pages;
        this.limits = limits;
        this.tls = tls;
        places = new Connections(limits.connections(), () -> memory.connections());
        // Each connection has one request at a time.
        makers = threads("balsa-http-pages", limits.connections() + Connections.RESERVED);
        network = new MultiThreadIoEventLoopGroup(1, DaemonThreads.named("balsa-http"), NioIoHandler.newFactory());
    }

    private static ThreadPoolExecutor threads(String name, int mostWaiting) {
        return new QueuingPool(
                PAGE_THREADS,
                Duration.ofSeconds(CLOSE_SECONDS),
                new ArrayBlockingQueue<>(mostWaiting),
                DaemonThreads.named(name));
    }

    /**
     * Opens the port.
     *
     * @param addresses where to listen; port 0 for any free one
     * @param tls for clients that begin with TLS; empty if the port serves only plain text
     * @throws UncheckedIOException if an address is in use or belongs to another machine; its message names the address
     */
    static HttpPort open(List<HostAndPort> addresses, Pages pages, PortLimits limits, Optional<TlsContext> tls) {
        return open(addresses, pages, limits, tls, new HostNames(), InetAddress::isLoopbackAddress);
    }

    /** The same, for requests to further host names, and with a test for the addresses of clients on this host. */
    static HttpPort open(
            List<HostAndPort> addresses,
            Pages pages,
            PortLimits limits,
            Optional<TlsContext> tls,
            HostNames hostNames,
            Predicate<InetAddress> isLoopback) {
        HttpPort port = new HttpPort(pages, limits, tls, hostNames, isLoopback);
        try {
            addresses.forEach(port::listen);
            return port;
        } catch (RuntimeException failure) {
            port.close();
            throw failure;
        }
    }

    private void listen(HostAndPort address) {
        InetSocketAddress socket = new InetSocketAddress(address.host(), address.port());
        if (socket.isUnresolved()) {
            throw cannotListen(address, new BindException("unknown host " + address.host()));
        }
        ChannelFuture bound = new ServerBootstrap()
                .group(network)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(socket)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw cannotListen(address, bound.cause());
        }
        ports.add(bound.channel());
    }

    private void accept(SocketChannel channel) {
        if (!places.enter(channel)) {
            channel.close();
            return;
        }
        connections.add(channel);
        tls.ifPresent(context -> channel.pipeline().addLast(new TlsGreeting(context)));
        HttpConnection.begin(channel, this);
    }

    /** The certificate of a client; empty if it has shown none, or an invalid one. */
    Optional<PeerCertificate> certificateOf(SSLSession client) {
        return tls.flatMap(context -> context.certificateOf(client));
    }

    /** The protection of a connection from this address, as long as it has no TLS. */
    Protection protectionOf(InetAddress client) {
        return isLoopback.test(client) ? Protection.LOOPBACK : Protection.NONE;
    }

    HostNames hostNames() {
        return hostNames;
    }

    Pages pages() {
        return pages;
    }

    PortLimits limits() {
        return limits;
    }

    Connections connections() {
        return places;
    }

    /** Charges new connections and requests to this budget. */
    void use(MemoryBudget budget) {
        memory = PortMemory.of(budget);
    }

    /** Counts the clients of the API with those of the node's other ports. */
    void countClientsBy(SecurityMeter meter) {
        security = Optional.of(meter);
    }

    Optional<SecurityMeter> security() {
        return security;
    }

    PortMemory memory() {
        return memory;
    }

    /** Makes the pages that take time. Rejects tasks if too many wait. */
    Executor makers() {
        return makers;
    }

    /** Makes the pages that wait for the cluster. Rejects tasks if too many wait. */
    Executor waiters(boolean isEssential) {
        return isEssential ? essentialWaiters : waiters;
    }

    private static UncheckedIOException cannotListen(HostAndPort address, Throwable cause) {
        IOException failure = cause instanceof IOException io ? io : new IOException(cause);
        return new UncheckedIOException("can't listen on " + address + ": " + cause.getMessage(), failure);
    }

    /** The addresses that it listens on, with their real ports. */
    List<HostAndPort> addresses() {
        return ports.stream()
                .map(port -> (InetSocketAddress) port.localAddress())
                .map(address -> new HostAndPort(address.getAddress().getHostAddress(), address.getPort()))
                .toList();
    }

    /** Closes the port and its connections. */
    @Override
    public void close() {
        ports.forEach(port -> port.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS));
        connections.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        makers.shutdownNow();
        waiters.shutdownNow();
        essentialWaiters.shutdownNow();
        network.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
