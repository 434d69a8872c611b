package io.balsa.raft.network;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.proto.Hello;
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a client's requests to one server, over one TCP connection. It connects when there is a request, and sends each request
 * without waiting for earlier answers. When the connection breaks, a command that may have been applied ends with {@link
 * ClientResponse.Unknown}, and each request that was certainly not applied with {@link ClientResponse.Unavailable}.
 *
 * <p>It accepts any number of requests. {@code RaftClient}, which sends them, limits their number and bytes. Thread-safe.
 */
public final class NettyRaftService implements RaftConnection {
    private static final Logger LOG = LoggerFactory.getLogger(NettyRaftService.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 5;
    private static final long LONGEST_READ_MILLIS = TimeUnit.DAYS.toMillis(365);

    private final HostAndPort address;
    private final ServiceConnectionLimits limits;
    private final NetworkThreads threads;
    private final boolean ownsThreads;
    private final EventLoop loop;
    private final ServerConnection connection;
    private final AtomicLong lastId = new AtomicLong();
    /** Requests on their way to the event loop. */
    private final Queue<PendingRequest> submitted = new ConcurrentLinkedQueue<>();
    /** Whether the event loop has a task to send them. */
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    private final Runnable sendSubmitted = this::sendSubmitted;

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
     * A connection to one group of a server, at the port that the server has for the other servers; see {@link GroupClients}. There may
     * be many groups, so the connection closes after a time without requests, and the next request opens it again. The threads are
     * shared, and this object does not close them.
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
    static NettyRaftService forwarding(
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
        this.limits = Objects.requireNonNull(limits, "limits");
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        this.loop = threads.nextLoop();
        Hello hello = Handshake.clientHello(cluster.wantedId(), group, credentials, versions).toBuilder()
                .setPurpose(limits.purpose().inHello())
                .setForwardedFor(forwardedFor)
                .build();
        this.connection = new ServerConnection(
                address, cluster, hello, credentials, limits, versions, tls, threads, loop, !group.isEmpty());
    }

    /** The address of the server. */
    public HostAndPort address() {
        return address;
    }

    /** The node that answered on the last connection; empty before the first. */
    public Optional<NodeId> serverNodeId() {
        return connection.server().map(Handshake.Welcome::nodeId);
    }

    /** The cluster of the node that answered on the last connection; empty before the first. */
    public Optional<String> serverClusterId() {
        return connection.server().map(Handshake.Welcome::clusterId);
    }

    /** {@code host:port} where that node accepts clients, as it says itself; empty if it does not say. */
    public String serverClientAddress() {
        return connection.server().map(Handshake.Welcome::clientAddress).orElse("");
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        CompletableFuture<ClientResponse> response = submit(request, request);
        return request instanceof ClientRequest.ForPart forPart
                ? response.thenCompose(answer -> answer instanceof ClientResponse.Status
                        // The server is older, and has taken only the question for its status.
                        ? submit(request, PartReads.of(forPart)).thenApply(older -> PartReads.answer(forPart, older))
                        : CompletableFuture.completedFuture(answer))
                : response;
    }

    /** @param form in which the request travels */
    private CompletableFuture<ClientResponse> submit(ClientRequest request, ClientRequest form) {
        PendingRequest pending = new PendingRequest(lastId.incrementAndGet(), request, form, timeoutMillis(form));
        if (pending.size() > limits.maxFrameBytes()) {
            return CompletableFuture.completedFuture(new ClientResponse.Invalid("the request has " + pending.size()
                    + " bytes, more than the " + limits.maxFrameBytes() + " that are allowed"));
        }
        if (connection.isClosed()) {
            return CompletableFuture.completedFuture(connection.notSent("the connection is closed"));
        }
        submitted.offer(pending);
        scheduleSend();
        return pending;
    }

    /** A read may wait at the server for its own timeout. It ends here after that time, in case the answer was lost. */
    private long timeoutMillis(ClientRequest request) {
        long longest = Long.MAX_VALUE / 2 - limits.requestTimeoutMillis();
        return Math.min(LONGEST_READ_MILLIS, Math.min(longest, PendingRequest.waitMillis(request)))
                + limits.requestTimeoutMillis();
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> request) {
        if (request instanceof PendingRequest pending && pending.withdraw()) {
            pending.complete(connection.notSent(connection.whyNotConnected()));
            try {
                // At once, not when the attempt to connect ends: the client may submit other requests in its place.
                loop.execute(() -> connection.forget(pending));
            } catch (RejectedExecutionException e) {
                LOG.debug("the network threads have ended", e);
            }
        }
    }

    private void scheduleSend() {
        if (!sendScheduled.get() && sendScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(sendSubmitted);
            } catch (RejectedExecutionException e) {
                refuseSubmitted("the network threads have ended");
            }
        }
    }

    private void refuseSubmitted(String reason) {
        sendScheduled.set(false);
        for (PendingRequest request = submitted.poll(); request != null; request = submitted.poll()) {
            request.complete(connection.notSent(reason));
        }
    }

    /** Runs on the event loop. */
    private void sendSubmitted() {
        // Before the queue is read, so that a request that is submitted from now on schedules this task again.
        sendScheduled.set(false);
        connection.send(submitted);
        if (!submitted.isEmpty()) {
            scheduleSend();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (connection.isClosed()) {
                return;
            }
            connection.refuseRequests();
        }
        try {
            var ended = loop.submit(() -> {
                connection.close();
                refuseSubmitted("the connection is closed");
            });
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
