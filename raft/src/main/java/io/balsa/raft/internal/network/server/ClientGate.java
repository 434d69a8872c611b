package io.balsa.raft.internal.network.server;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor.Decision;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Sockets;
import io.balsa.raft.internal.network.connection.TlsPort;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.RaftService;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Decides which clients may connect to a port, and gives each of them a {@link ClientConnection} to the wanted service. All connections
 * share one {@link ClientCapacity}. Thread-safe.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientGate implements HandshakeAcceptor.Gate {
    private final NodeIdentity self;
    private final TlsPort port;
    private final Function<Hello, RaftService> services;
    private final ServiceLimits limits;
    private final ClientCapacity capacity;
    private final ProtocolVersions versions;
    private final RefusalLog refusals;
    private final Map<Channel, ClientConnection> connections = new ConcurrentHashMap<>();
    private volatile LongSupplier lastIndex = () -> 0;
    /** Null at a port that does not forward requests. */
    private volatile LeaderConnections leaders;

    /**
     * @param port where these clients connect
     * @param services finds the service that a client wants, by its Hello
     */
    ClientGate(
            NodeIdentity self,
            TlsPort port,
            Function<Hello, RaftService> services,
            ServiceLimits limits,
            ClientCapacity capacity,
            ProtocolVersions versions,
            RefusalLog refusals) {
        this.self = Objects.requireNonNull(self, "self");
        this.port = Objects.requireNonNull(port, "port");
        this.services = Objects.requireNonNull(services, "services");
        this.limits = Objects.requireNonNull(limits, "limits");
        this.capacity = capacity;
        this.versions = versions;
        this.refusals = refusals;
    }

    /** Tells clients from now on how far the log of this server reaches. */
    void tellLastIndex(LongSupplier newLastIndex) {
        lastIndex = newLastIndex;
    }

    /** Lets the clients that connect from now on have their requests forwarded. */
    void forwardBy(LeaderConnections connections) {
        leaders = connections;
    }

    @Override
    public CompletableFuture<Decision> decide(Hello hello, Channel channel) {
        String host = HandshakeAcceptor.hostOf(channel);
        HelloReply reply = Handshake.judge(hello, Hello.Kind.CLIENT, self, versions);
        if (reply.getVerdict() != HelloReply.Verdict.WELCOME) {
            return CompletableFuture.completedFuture(new Decision(host, reply, null, 0));
        }
        boolean isGreeting = hello.getPurpose() == Hello.Purpose.GREETING;
        if (!isGreeting) {
            // Before the check of the password, which a client that retries would otherwise cost again and again.
            if (!tryAdmit(hello, channel)) {
                return CompletableFuture.completedFuture(
                        refuse(host, HelloReply.Verdict.TOO_MANY_CLIENTS, atLimit(self.nodeId(), limits)));
            }
            Listener.exempt(channel);
        }
        CompletableFuture<RaftService> service;
        try {
            service = serviceFor(hello, channel);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(refuse(host, HelloReply.Verdict.MALFORMED, e.getMessage()));
        }
        BiFunction<RaftService, Throwable, Decision> decision = (found, failure) -> {
            if (failure != null) {
                return refuse(host, failure);
            }
            LeaderConnections way = leaders;
            HelloReply welcome = reply.toBuilder()
                    .setLastIndex(lastIndex.getAsLong())
                    .setIsLeader(way != null && way.isLeader())
                    .setHasLeader(way != null && way.hasLeader())
                    .addAllClusterStores(way == null ? List.of() : way.clusterStores())
                    .build();
            if (isGreeting) {
                return new Decision(
                        host,
                        welcome.toBuilder()
                                .setAwaitsLogin(tryKeep(hello, channel))
                                .build(),
                        null,
                        0);
            }
            if (ClientPurpose.of(hello) == ClientPurpose.APPLICATION) {
                // Members follow the mode of their nodes, and `balsa status` must not count itself.
                capacity.security()
                        .count(channel, HandshakeAcceptor.certificateOf(channel).isPresent());
            }
            RaftService served = way == null ? found : way.serve(found, channel, ClientPurpose.of(hello));
            return accept(
                    host, welcome, channel, served, new StandbyState(channel, capacity, found, hello.getStandby()));
        };
        // The check of a password ends on another thread.
        return service.isDone() ? service.handle(decision) : service.handleAsync(decision, channel.eventLoop());
    }

    private boolean tryAdmit(Hello hello, Channel channel) {
        return hello.getStandby()
                ? capacity.tryAdmitStandby(channel, limits.maxConnections())
                : capacity.tryAdmit(
                        channel,
                        (long) limits.maxConnections() + ClientPurpose.of(hello).reserve());
    }

    /**
     * Keeps the connection of a greeting for its client's login. Only the first greeting can, or a client could stay
     * without ever logging in.
     */
    private boolean tryKeep(Hello greeting, Channel channel) {
        boolean isKept = greeting.getWillLogIn()
                && !port.onlyNodes()
                && !capacity.isStandby(channel)
                && capacity.tryAdmitStandby(channel, limits.maxConnections());
        if (isKept) {
            Listener.exempt(channel);
        }
        return isKept;
    }

    /** Why a node opens no further connection for a client. */
    static String atLimit(NodeId node, ServiceLimits limits) {
        return "node " + node + " has reached its limit of " + limits.maxConnections()
                + " client connections (network.max_connections, by default derived from the heap and the limit of open files);"
                + " a retry can succeed when other clients have disconnected";
    }

    private CompletableFuture<RaftService> serviceFor(Hello hello, Channel channel) {
        RaftService wanted = services.apply(hello);
        return port.onlyNodes()
                ? wanted.forClient(ClientIdentities.atPortForNodes(hello, channel))
                : ClientIdentities.atPortForClients(hello, channel, wanted).thenCompose(wanted::forClient);
    }

    private Decision refuse(String host, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ClientRefusedException refused) {
            return refuse(
                    host,
                    refused.tryAgain() ? HelloReply.Verdict.UNKNOWN_USER : HelloReply.Verdict.WRONG_CREDENTIALS,
                    // It may have the name of the user, as the client has sent it.
                    Frames.printableText(String.valueOf(cause.getMessage())));
        }
        throw new CompletionException(cause);
    }

    private Decision refuse(String host, HelloReply.Verdict verdict, String reason) {
        return new Decision(host, Handshake.refuse(self, verdict, reason), null, 0);
    }

    private Decision accept(String host, HelloReply reply, Channel channel, RaftService service, StandbyState standby) {
        ClientConnection connection = new ClientConnection(service, limits, capacity, refusals, host);
        connection.setStandby(standby);
        connections.put(channel, connection);
        Sockets.limitUnsent(channel, 2 * ResponseWriter.CHUNK_BYTES);
        ConnectionPipeline.countOnlyFrames(channel, limits.idleTimeoutMillis());
        channel.closeFuture().addListener(gone -> connections.remove(channel));
        return new Decision(host, reply, connection, limits.maxFrameBytes());
    }

    /** Accepts no more requests. Each connection closes when its responses are sent, at the latest after the close timeout. */
    void closeGracefully() {
        connections.forEach((channel, connection) -> connection.closeGracefully(channel, limits.closeTimeoutMillis()));
    }
}
