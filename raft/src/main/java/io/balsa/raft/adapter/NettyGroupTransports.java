package io.balsa.raft.adapter;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.GroupTransports;
import io.balsa.raft.port.PeerDirectory;
import io.balsa.raft.port.Transport;
import java.util.Map;

/**
 * Carries the messages of many groups between the same servers over TCP, on one port. It listens as soon as the first group
 * starts. Thread-safe.
 *
 * @deprecated {@link io.balsa.raft.RaftGroups} connects its servers by itself
 */
@Deprecated(forRemoval = false)
public final class NettyGroupTransports implements GroupTransports, PeerDirectory {
    private final io.balsa.raft.network.peer.NettyGroupTransports opened;

    /**
     * Creates transports with a network thread of their own.
     *
     * @param bind where this server listens; port 0 for any free one
     * @param peers the address of each server; the others are told this server's own entry
     */
    public NettyGroupTransports(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers) {
        opened = new io.balsa.raft.network.peer.NettyGroupTransports(self, bind, peers, limits, knownPeers.known);
    }

    @Override
    public Transport of(String group) {
        return opened.of(group);
    }

    @Override
    public void flush() {
        opened.flush();
    }

    /** Changes the address of a server. If it does not answer there, its other known addresses are tried. */
    public void setPeer(NodeId peer, HostAndPort address) {
        opened.setPeer(peer, address);
    }

    /** Tells the other servers the latest mark of this one's data directory; see {@link DataDirectory#addMark}. */
    public void marked(Lineage lineage) {
        opened.marked(lineage);
    }

    /** The port that this server listens on. */
    public int port() {
        return opened.port();
    }

    /** The number of messages for groups that do not run here. */
    public long droppedOfUnknownGroups() {
        return opened.droppedOfUnknownGroups();
    }

    @Override
    public String clientAddressOf(NodeId peer) {
        return opened.clientAddressOf(peer);
    }

    @Override
    public long maxStateBytesOf(NodeId peer) {
        return opened.maxStateBytesOf(peer);
    }

    @Override
    public int commandFormatOf(NodeId peer) {
        return opened.commandFormatOf(peer);
    }

    @Override
    public void close() {
        opened.close();
    }
}
