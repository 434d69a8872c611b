package io.balsa.raft.internal.network.server;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Opens the connections on which the {@link Forwarder}s of a client port reach the leader. They go to its port for members, which every member
 * can reach and no client may use. Raft's messages have other connections. Thread-safe.
 */
public final class LeaderConnections {
    /** The client has the timeout of a request. The connection only has to notice that the leader is gone. */
    private static final long REQUEST_TIMEOUT_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** A client learns within this time that its request was not sent to a leader that hangs. */
    private static final long HANDSHAKE_TIMEOUT_MILLIS = 2_000;

    /**
     * The parts of a node that are created after its client port.
     *
     * @param leader the leader that the node knows; called for each forwarded request
     * @param groupAddress where a member accepts clients of its groups; empty if it does not
     * @param peerStores the data directories of the peers that connected most recently
     * @param group the name of the service at that port
     * @param checks takes the local service of a client and its connection to the leader, and returns the connection with the checks of that
     *     client. The leader checks no permissions of a member's requests
     */
    public record Member(
            Supplier<Optional<LeaderHint>> leader,
            Function<NodeId, Optional<HostAndPort>> groupAddress,
            Supplier<List<Long>> peerStores,
            String group,
            BinaryOperator<RaftService> checks) {}

    private final NodeIdentity self;
    private final ServiceLimits limits;
    private final ClientCapacity capacity;
    private final Tls tls;
    private final NetworkThreads threads;
    private final SharedUpkeep upkeep;
    /** Null until the node has started. */
    private volatile Member member;

    LeaderConnections(
            NodeIdentity self, ServiceLimits limits, ClientCapacity capacity, Tls tls, NetworkThreads threads) {
        this.self = self;
        this.limits = limits;
        this.capacity = capacity;
        this.tls = tls;
        this.threads = threads;
        // Keep-alives, renewals and releases have no rate limit, so the leader needs no client's address for them.
        this.upkeep = new SharedUpkeep(leader -> open(leader, self.nodeId().value(), ClientPurpose.MEMBER));
    }

    /** @param origin whose requests the connection carries */
    private RaftConnection open(HostAndPort leader, String origin, ClientPurpose purpose) {
        ServiceConnectionLimits usual = ServiceConnectionLimits.DEFAULT;
        return NettyRaftService.forwarding(
                leader,
                self.clusterId(),
                member.group(),
                origin,
                new ServiceConnectionLimits(
                        limits.maxFrameBytes(),
                        REQUEST_TIMEOUT_MILLIS,
                        usual.connectTimeoutMillis(),
                        HANDSHAKE_TIMEOUT_MILLIS,
                        usual.keepAliveMillis(),
                        usual.retryMillis(),
                        purpose),
                tls,
                threads);
    }

    void begin(Member started) {
        member = started;
    }

    /** Whether this node is the leader. */
    boolean isLeader() {
        Member started = member;
        return started != null && started.leader().get().map(LeaderHint::id).equals(Optional.of(self.nodeId()));
    }

    /** Whether this node knows a leader. */
    boolean hasLeader() {
        Member started = member;
        return started != null && started.leader().get().isPresent();
    }

    /** The data directories of this node and its recent peers, for {@link ClientCluster}; empty if this port knows nothing of peers. */
    List<Long> clusterStores() {
        Member started = member;
        if (started == null) {
            return List.of();
        }
        List<Long> stores = new ArrayList<>(started.peerStores().get());
        stores.add(ByteBuffer.wrap(self.storeId()).getLong());
        return stores;
    }

    /** The service of a client that has connected. It closes with the client's channel. */
    // The listener is all that is needed of the future.
    @SuppressWarnings("FutureReturnValueIgnored")
    RaftService serve(RaftService local, Channel channel, ClientPurpose purpose) {
        Forwarder forwarder = new Forwarder(local, new OfClient(local, channel, purpose));
        channel.closeFuture().addListener(closed -> forwarder.close());
        return forwarder;
    }

    private final class OfClient implements Forwarder.Node {
        private final RaftService local;
        private final Channel channel;
        private final ClientPurpose purpose;

        OfClient(RaftService local, Channel channel, ClientPurpose purpose) {
            this.local = local;
            this.channel = channel;
            this.purpose = purpose;
        }

        @Override
        public Optional<NodeId> otherLeader() {
            Member started = member;
            return started == null
                    ? Optional.empty()
                    : started.leader().get().map(LeaderHint::id).filter(id -> !id.equals(self.nodeId()));
        }

        @Override
        public RaftConnection connect(NodeId leader) {
            HostAndPort address = member.groupAddress()
                    .apply(leader)
                    .orElseThrow(() -> new IllegalStateException(
                            "it runs a version of Balsa that accepts no forwarded requests; upgrade it"));
            RaftConnection connection =
                    new ForwardingConnection(upkeep.join(address), () -> openOwn(address), this::schedule);
            RaftService checked = member.checks().apply(local, connection);
            return new RaftConnection() {
                @Override
                public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                    return checked.submit(request);
                }

                @Override
                public void close() {
                    connection.close();
                }
            };
        }

        /** @throws IllegalStateException if this node is at its limit of connections */
        private RaftConnection openOwn(HostAndPort leader) {
            // The client has been admitted already, so this connection may use the reserve for members.
            if (!capacity.tryOpen(
                    (long) limits.maxConnections() + ClientPurpose.MEMBER.reserve() + purpose.reserve())) {
                throw new IllegalStateException(ClientGate.atLimit(self.nodeId(), limits));
            }
            RaftConnection connection = open(leader, HandshakeAcceptor.hostOf(channel), purpose);
            return new RaftConnection() {
                @Override
                public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                    return connection.submit(request);
                }

                @Override
                public void close() {
                    connection.close();
                    capacity.closed();
                }
            };
        }

        @Override
        // A task that is dropped has ended with the network threads, like the connections.
        @SuppressWarnings("FutureReturnValueIgnored")
        public void schedule(long delayMillis, Runnable task) {
            channel.eventLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        }
    }
}
