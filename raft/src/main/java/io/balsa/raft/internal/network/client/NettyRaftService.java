package io.balsa.raft.internal.network.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.network.wire.ServerKind;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends a client's requests to one server, over TCP. It connects when there is a request, and sends each request
 * without waiting for earlier answers. When the connection breaks, a command that may have been applied ends with {@link
 * ClientResponse.Unknown}, and each request that was certainly not applied with {@link ClientResponse.Unavailable}.
 *
 * <p>{@link ServerLink} replaces a dead connection, and keeps a slow one from failing requests or delaying keep-alives.
 *
 * <p>It accepts any number of requests. {@code RaftClient}, which sends them, limits their number and bytes. Thread-safe.
 */
public final class NettyRaftService implements RaftConnection {
    private static final Log LOG = Log.of(NettyRaftService.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final HostAndPort address;
    private final NetworkThreads threads;
    private final boolean ownsThreads;
    private final Supplier<Way> newWay;
    private final Runnable stopWatchingThreads;

    /** Replaced while holding the lock of this object. */
    private volatile Way way;

    // Guarded by this.
    private boolean isClosed;
    private LinkObserver observer = LinkObserver.NONE;

    /** A link and its event loop. After a failure in this process, their state is unknown, and new ones take their place. */
    private record Way(ServerDialer dialer, ServerLink link) {}

    /**
     * A connection with a thread of its own.
     *
     * @param clusterId the cluster that the server must belong to; empty for any
     */
    public NettyRaftService(HostAndPort address, String clusterId, ServiceConnectionLimits limits) {
        this(
                address,
                clusterId,
                "",
                limits,
                ProtocolVersions.CURRENT,
                Tls.NONE,
                Optional.empty(),
                NetworkThreads.create("client", 1),
                true);
    }

    /** A connection on shared threads, which this object does not close. */
    public NettyRaftService(
            HostAndPort address, String clusterId, ServiceConnectionLimits limits, NetworkThreads threads) {
        this(address, clusterId, limits, Tls.NONE, threads);
    }

    /** A connection that may use TLS, on shared threads, which this object does not close. */
    public NettyRaftService(
            HostAndPort address, String clusterId, ServiceConnectionLimits limits, Tls tls, NetworkThreads threads) {
        this(address, clusterId, "", limits, tls, threads);
    }

    /**
     * A connection of a user, on shared threads, which this object does not close. While the server refuses the credentials, all requests
     * end with {@link ClientResponse.Denied}. Without TLS, the credentials are sent only to a loopback address.
     *
     * @param credentials empty for a client without a name and a password
     */
    public NettyRaftService(
            HostAndPort address,
            String clusterId,
            ServiceConnectionLimits limits,
            Tls tls,
            Optional<Credentials> credentials,
            NetworkThreads threads) {
        this(address, clusterId, "", limits, ProtocolVersions.CURRENT, tls, credentials, threads, false);
    }

    /**
     * A connection that shares its cluster with the other connections of its client; otherwise like the constructor before.
     *
     * @param cluster the same for all connections of the client
     */
    public NettyRaftService(
            HostAndPort address,
            ClientCluster cluster,
            ServiceConnectionLimits limits,
            Tls tls,
            Optional<Credentials> credentials,
            NetworkThreads threads) {
        this(address, cluster, "", "", limits, ProtocolVersions.CURRENT, tls, credentials, threads, false);
    }

    /**
     * Like the constructor before, for one group of a server.
     *
     * @param group empty for a coordination cluster, or for an operator who names no group
     */
    public NettyRaftService(
            HostAndPort address,
            ClientCluster cluster,
            String group,
            ServiceConnectionLimits limits,
            Tls tls,
            Optional<Credentials> credentials,
            NetworkThreads threads) {
        this(address, cluster, group, "", limits, ProtocolVersions.CURRENT, tls, credentials, threads, false);
    }

    /**
     * A connection to one group of a server, at the port that the server has for the other servers; see
     * {@code GroupClients}. There may be many groups, so the connection closes after a time without requests, and the
     * next request opens it again. The threads are shared, and this object does not close them.
     */
    public NettyRaftService(
            HostAndPort address,
            String clusterId,
            String group,
            ServiceConnectionLimits limits,
            NetworkThreads threads) {
        this(address, clusterId, group, limits, Tls.NONE, threads);
    }

    /** Like the constructor before, for a connection that may use TLS. */
    public NettyRaftService(
            HostAndPort address,
            String clusterId,
            String group,
            ServiceConnectionLimits limits,
            Tls tls,
            NetworkThreads threads) {
        this(address, clusterId, group, limits, ProtocolVersions.CURRENT, tls, Optional.empty(), threads, false);
    }

    NettyRaftService(
            HostAndPort address,
            String clusterId,
            String group,
            ServiceConnectionLimits limits,
            ProtocolVersions versions,
            Tls tls,
            Optional<Credentials> credentials,
            NetworkThreads threads,
            boolean ownsThreads) {
        this(
                address,
                ClientCluster.named(clusterId),
                group,
                "",
                limits,
                versions,
                tls,
                credentials,
                threads,
                ownsThreads);
    }

    /**
     * A connection to one group of a server, over which this server forwards the requests of one client.
     *
     * @param clientHost the IP address from which that client has connected
     */
    public static NettyRaftService forwarding(
            HostAndPort address,
            String clusterId,
            String group,
            String clientHost,
            ServiceConnectionLimits limits,
            Tls tls,
            NetworkThreads threads) {
        return new NettyRaftService(
                address,
                ClientCluster.named(clusterId),
                group,
                clientHost,
                limits,
                ProtocolVersions.CURRENT,
                tls,
                Optional.empty(),
                threads,
                false);
    }

    private NettyRaftService(
            HostAndPort address,
            ClientCluster cluster,
            String group,
            String forwardedFor,
            ServiceConnectionLimits limits,
            ProtocolVersions versions,
            Tls tls,
            Optional<Credentials> credentials,
            NetworkThreads threads,
            boolean ownsThreads) {
        this.address = Objects.requireNonNull(address, "address");
        Objects.requireNonNull(limits, "limits");
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        Hello hello = Handshake.clientHello(cluster.wantedId(), group, credentials, versions).toBuilder()
                .setPurpose(limits.purpose().inHello())
                .setForwardedFor(forwardedFor)
                .build();
        this.newWay = () -> {
            ServerDialer dialer =
                    new ServerDialer(address, cluster, hello, credentials, limits, versions, tls, threads);
            Way fresh = new Way(dialer, new ServerLink(address.toString(), limits, !group.isEmpty(), dialer, dialer));
            dialer.onFailure(() -> replace(fresh));
            return fresh;
        };
        this.way = newWay.get();
        this.stopWatchingThreads = threads.onDeath(() -> {
            Way current = way;
            if (current.dialer.loop.isShuttingDown() && current.dialer.loop.inEventLoop()) {
                replace(current);
            }
        });
    }

    /** Called on the thread of the failed way. Closing it completes its requests. */
    @SuppressWarnings("ReferenceEquality")
    private void replace(Way failed) {
        synchronized (this) {
            if (way == failed && !isClosed) {
                way = newWay.get();
                way.link.observeLink(observer);
            }
        }
        failed.link.close();
    }

    /** The address of the server. */
    public HostAndPort address() {
        return address;
    }

    /** The node that answered on the last connection; empty before the first. */
    public Optional<NodeId> serverNodeId() {
        return way.dialer.server().map(Handshake.Welcome::nodeId);
    }

    /** The cluster of the node that answered on the last connection; empty before the first. */
    public Optional<String> serverClusterId() {
        return way.dialer.server().map(Handshake.Welcome::clusterId);
    }

    /** What that node replicates; empty before the first connection. */
    public Optional<ServerKind> serverKind() {
        return way.dialer.server().map(welcome -> ServerKind.of(welcome.reply()));
    }

    /** {@code host:port} where that node accepts clients, as it says itself; empty if it does not say. */
    public String serverClientAddress() {
        return way.dialer.server().map(Handshake.Welcome::clientAddress).orElse("");
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return way.link.submit(request);
    }

    /** Sends a request to one group, over a connection to {@code GroupClients.ALL_GROUPS}. */
    public CompletableFuture<ClientResponse> submitTo(String group, ClientRequest request) {
        return way.link.submit(group, request);
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> request) {
        way.link.takeBack(request);
    }

    @Override
    public LinkStatus linkStatus() {
        return way.link.linkStatus();
    }

    @Override
    public synchronized void observeLink(LinkObserver newObserver) {
        observer = newObserver;
        way.link.observeLink(newObserver);
    }

    @Override
    public void keepConnected(boolean isStandby) {
        way.link.keepConnected(isStandby);
    }

    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        stopWatchingThreads.run();
        way.link.rejectRequests();
        try {
            var ended = way.dialer.loop.submit(way.link::close);
            if (!threads.isCurrentThreadOneOfThem()) {
                ended.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("the network threads have ended before", e);
        }
        if (ownsThreads) {
            threads.close();
        }
    }
}
