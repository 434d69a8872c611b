package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.ProcessLimits;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.connection.TlsPort;
import io.balsa.raft.internal.network.connection.TlsWork;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.RaftService;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The port for clients: it accepts their connections and passes their requests to a {@link RaftService} of this process. See {@link
 * ClientConnection} for the way of a request. Thread-safe.
 */
public final class NettyServiceServer implements AutoCloseable {
    private static final Log LOG = Log.of(NettyServiceServer.class);

    private final ServiceLimits limits;
    private final Tls tls;
    private final NetworkThreads threads;
    private final boolean ownsThreads;
    private final RefusalLog refusals = new RefusalLog(LOG);
    private final ClientGate gate;
    private final LeaderConnections leaders;
    private final Listener listener;

    // Null without TLS. Set before the port opens.
    private NetworkThreads tlsThread;
    private TlsWork tlsWork;

    private boolean closed;

    /**
     * Opens the port, with a thread of its own.
     *
     * @param self is sent to the clients. Its client address should be the address of this port as clients see it
     * @param bind where the server listens; port 0 for any free one
     * @throws java.io.UncheckedIOException if the server can't listen on the address
     */
    public NettyServiceServer(NodeIdentity self, HostAndPort bind, RaftService service, ServiceLimits limits) {
        this(self, bind, service, limits, Tls.NONE);
    }

    /** Opens the port, which may demand TLS, with a thread of its own. */
    public NettyServiceServer(NodeIdentity self, HostAndPort bind, RaftService service, ServiceLimits limits, Tls tls) {
        this(self, bind, service, limits, ClientCapacity.ofThisProcess(tls), tls);
    }

    /**
     * Opens one of several ports of a server, with a thread of its own.
     *
     * @param capacity shared with the other ports
     */
    public NettyServiceServer(
            NodeIdentity self,
            HostAndPort bind,
            RaftService service,
            ServiceLimits limits,
            ClientCapacity capacity,
            Tls tls) {
        this(
                self,
                bind,
                service,
                limits,
                capacity,
                ProtocolVersions.CURRENT,
                tls,
                NetworkThreads.ofNode(self.nodeId().value() + "-clients"),
                true);
    }

    /** Opens the port on shared threads, which this object does not close. */
    public NettyServiceServer(
            NodeIdentity self, HostAndPort bind, RaftService service, ServiceLimits limits, NetworkThreads threads) {
        this(
                self,
                bind,
                service,
                limits,
                ClientCapacity.ofThisProcess(Tls.NONE),
                ProtocolVersions.CURRENT,
                Tls.NONE,
                threads,
                false);
    }

    NettyServiceServer(
            NodeIdentity self,
            HostAndPort bind,
            RaftService service,
            ServiceLimits limits,
            ClientCapacity capacity,
            ProtocolVersions versions,
            Tls tls,
            NetworkThreads threads,
            boolean ownsThreads) {
        Objects.requireNonNull(service, "service");
        this.limits = Objects.requireNonNull(limits, "limits");
        this.tls = Objects.requireNonNull(tls, "tls");
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        this.gate = new ClientGate(self, TlsPort.FOR_CLIENTS, hello -> service, limits, capacity, versions, refusals);
        this.leaders = new LeaderConnections(self, limits, capacity, tls, threads);
        gate.forwardBy(leaders);
        try {
            if (tls.context().isPresent()) {
                tlsThread = NetworkThreads.ofNode(self.nodeId().value() + "-tls");
                tlsWork = new TlsWork(tlsThread.nextLoop());
            }
            long descriptors = ProcessLimits.descriptors();
            this.listener = Listener.open(
                    threads,
                    bind,
                    ProcessLimits.handshakesByDescriptors(descriptors),
                    capacity.maxSilent(descriptors, limits.maxConnections()),
                    this::initialize);
            listener.accept();
        } catch (RuntimeException | Error e) {
            closeThreads();
            throw e;
        }
    }

    private void initialize(SocketChannel channel) {
        ConnectionPipeline.ofListener(
                channel,
                tls,
                TlsPort.FOR_CLIENTS,
                limits.idleTimeoutMillis(),
                new HandshakeAcceptor(gate, refusals, "client", limits.handshakeTimeoutMillis()),
                tlsWork == null ? ImmediateExecutor.INSTANCE : tlsWork.of(channel));
    }

    /**
     * Tells clients from now on how far the log of this server reaches, so that they can tell its cluster from a former one.
     *
     * @param lastIndex called for each connection; must not block
     */
    public void tellLastIndex(LongSupplier lastIndex) {
        gate.tellLastIndex(lastIndex);
    }

    /** Forwards requests to the leader from now on, for the clients that ask for it; see {@link Forwarder}. */
    public void forwardAs(LeaderConnections.Member member) {
        leaders.begin(member);
    }

    /** Serves the requests that other members forward on the thread of this port, where they can't delay Raft's messages. */
    public void serveForwardedOf(GroupClients members) {
        members.serveForwardedOn(threads);
    }

    /** The port on which the server listens. */
    public int port() {
        return listener.port();
    }

    /** Accepts no more requests, waits a limited time for the responses to earlier ones, then closes all connections. */
    @Override
    // close() waits for all connections below.
    @SuppressWarnings("FutureReturnValueIgnored")
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        listener.stopAccepting();
        gate.closeGracefully();
        if (!threads.isCurrentThreadOneOfThem()) {
            // Each connection closes after closeTimeoutMillis at the latest.
            listener.connections().newCloseFuture().awaitUninterruptibly(limits.closeTimeoutMillis() + 1_000);
        }
        listener.close();
        closeThreads();
    }

    private void closeThreads() {
        if (tlsThread != null) {
            tlsThread.close();
        }
        if (ownsThreads) {
            threads.close();
        }
    }
}
