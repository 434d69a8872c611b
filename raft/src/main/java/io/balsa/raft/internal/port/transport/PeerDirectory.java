package io.balsa.raft.internal.port.transport;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.LeaderHint;

/** Facts that the other servers have announced about themselves. Thread-safe. */
public interface PeerDirectory {
    /** {@code host:port} where a server accepts clients; empty if the server has not announced it. */
    String clientAddressOf(NodeId peer);

    /** The maximum heap for the replicated state on a server, in bytes; 0 if the server has not announced it. */
    default long maxStateBytesOf(NodeId peer) {
        return 0;
    }

    /** The newest command format that the state machine of a server knows; 0 if the server has not announced it. */
    default int commandFormatOf(NodeId peer) {
        return 0;
    }

    /** The {@link LeaderHint#bootId} for a server; 0 if it is unknown, or if this server does not forward requests. */
    default long bootIdOf(NodeId server) {
        return 0;
    }

    /** A directory without any facts. */
    PeerDirectory UNKNOWN = peer -> "";
}
