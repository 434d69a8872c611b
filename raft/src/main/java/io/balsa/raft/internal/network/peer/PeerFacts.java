package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.RecentStores;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.internal.storage.metadata.KnownFormats;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Facts that servers tell each other about themselves: where they accept clients, how much state they can hold, and which command formats
 * they can read. Thread-safe.
 */
final class PeerFacts implements PeerDirectory {
    /** They take an eighth of a handshake's frame. */
    private static final int MAX_STORES = 64;

    /** The data directories of the peers that have connected. */
    final RecentStores stores = new RecentStores(MAX_STORES);

    private final NodeIdentity self;
    private final KnownFormats formats;
    private final Map<NodeId, String> clientAddresses = new ConcurrentHashMap<>();
    private final Map<NodeId, Long> maxStateBytes = new ConcurrentHashMap<>();
    /** Servers that accept clients of groups at the port for the other servers. */
    private final Set<NodeId> servingGroups = ConcurrentHashMap.newKeySet();

    private final Map<NodeId, Long> bootIds = new ConcurrentHashMap<>();

    private volatile int commandFormat;
    private volatile boolean isForwarding;

    /** @param formats stores the command formats of the peers */
    PeerFacts(NodeIdentity self, KnownFormats formats) {
        this.self = self;
        this.formats = formats;
        runs(self.nodeId(), self.bootId());
    }

    /** Notes the process of a server that has connected. */
    void runs(NodeId server, byte[] bootId) {
        // Never 0, which stands for none.
        bootIds.put(server, ByteBuffer.wrap(bootId).getLong() | 1);
    }

    /** This server forwards the requests of clients, so its hints may say so. */
    void setForwarding() {
        isForwarding = true;
    }

    @Override
    public long bootIdOf(NodeId server) {
        return isForwarding ? processOf(server) : 0;
    }

    long processOf(NodeId server) {
        return bootIds.getOrDefault(server, 0L);
    }

    /** @param address where the peer accepts clients; empty if it does not say, which keeps an earlier address */
    void takesClientsAt(NodeId peer, String address) {
        if (!address.isEmpty()) {
            clientAddresses.put(peer, address);
        }
    }

    /** @param isServing whether the peer accepts clients of its groups at the port for the other servers */
    void servesGroups(NodeId peer, boolean isServing) {
        if (isServing) {
            servingGroups.add(peer);
        } else {
            servingGroups.remove(peer);
        }
    }

    boolean isServingGroups(NodeId peer) {
        return servingGroups.contains(peer);
    }

    /** The peer with this client address, if it accepts clients of its groups at the port for the other servers. */
    Optional<NodeId> servingGroupsBeside(String clientAddress) {
        return servingGroups.stream()
                .filter(peer -> clientAddress.equals(clientAddresses.get(peer)))
                .findFirst();
    }

    /** Sets how many bytes of heap the replicated state may use on this server. */
    void setMaxStateBytes(long bytes) {
        maxStateBytes.put(self.nodeId(), bytes);
    }

    /** Sets the newest command format that the state machine of this server can read. */
    void setCommandFormat(int format) {
        commandFormat = format;
    }

    /** Adds the facts about this server to a keep-alive. */
    PeerFrame.KeepAlive.Builder addTo(PeerFrame.KeepAlive.Builder news) {
        return news.setMaxStateBytes(maxStateBytesOf(self.nodeId())).setCommandFormat(commandFormat);
    }

    /**
     * Reads the facts in a keep-alive of an accepted peer.
     *
     * @return whether its command format is new, and must be saved
     */
    boolean hear(NodeId peer, PeerFrame.KeepAlive news) {
        maxStateBytes.put(peer, Math.max(0, news.getMaxStateBytes()));
        return formats.hear(peer, Math.max(0, news.getCommandFormat()));
    }

    @Override
    public String clientAddressOf(NodeId peer) {
        return peer.equals(self.nodeId()) ? self.clientAddress() : clientAddresses.getOrDefault(peer, "");
    }

    @Override
    public long maxStateBytesOf(NodeId server) {
        return maxStateBytes.getOrDefault(server, 0L);
    }

    @Override
    public int commandFormatOf(NodeId server) {
        return server.equals(self.nodeId()) ? commandFormat : formats.of(server);
    }
}
