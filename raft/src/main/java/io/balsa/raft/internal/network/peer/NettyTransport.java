package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The connections between the servers of a process that has a single group, and the transport of that group. Thread-safe. */
public final class NettyTransport extends NettyGroupTransports implements Transport {
    private final NettyGroupTransport group;

    /**
     * A transport with a thread of its own. It forgets the data directories of its peers when the process ends.
     *
     * @param bind where this server listens; port 0 for any free one
     * @param peers the addresses of the servers. This server tells the others its own entry
     */
    public NettyTransport(NodeIdentity self, HostAndPort bind, Map<NodeId, HostAndPort> peers, TransportLimits limits) {
        this(
                self,
                bind,
                peers,
                limits,
                KnownPeers.inMemory(),
                ProtocolVersions.CURRENT,
                Tls.NONE,
                NetworkThreads.ofNode(self.nodeId().value()),
                true,
                System::nanoTime);
    }

    /** A transport on shared threads, which this object does not close. */
    public NettyTransport(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers,
            Tls tls,
            NetworkThreads threads) {
        this(self, bind, peers, limits, knownPeers, ProtocolVersions.CURRENT, tls, threads, false, System::nanoTime);
    }

    NettyTransport(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers,
            ProtocolVersions versions,
            Tls tls,
            NetworkThreads threads,
            boolean ownsThreads,
            LongSupplier logClock) {
        super(self, bind, peers, limits, knownPeers, versions, tls, threads, ownsThreads, logClock);
        group = onlyGroup();
        peers.forEach(this::setPeer);
    }

    /** Adds a peer, or changes its address. Ignores the address of this server itself. */
    @Override
    public void setPeer(NodeId peer, HostAndPort address) {
        super.setPeer(peer, address);
        connectTo(peer);
    }

    @Override
    public void updateMembers(Configuration configuration) {
        group.updateMembers(configuration);
    }

    @Override
    public void start(Receiver receiver) {
        try {
            group.start(receiver);
        } catch (UncheckedIOException e) {
            close();
            throw e;
        }
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        return group.sendReport(to, report);
    }

    @Override
    public void send(Message message) {
        group.send(message);
    }

    @Override
    public Optional<Identification> identification() {
        return group.identification();
    }

    @Override
    public Map<NodeId, String> movedMembers() {
        return group.movedMembers();
    }
}
