package io.balsa.raft.internal.port.transport;

import io.balsa.raft.core.NodeId;
import java.util.Map;

/** Tells health which connections to other servers are missing. No method blocks. Thread-safe. */
public interface LinkSource {
    /**
     * The peers to which this server has no connection, each with the address and the cause. A connection that was
     * lost a moment ago is left out, unless the peer has rejected a new one.
     */
    Map<NodeId, String> brokenLinks();

    /** Whether this server and a peer are voters of the same group. It may look at each group. */
    boolean votesWith(NodeId peer);

    /** A server whose links all work. */
    LinkSource NONE = new LinkSource() {
        @Override
        public Map<NodeId, String> brokenLinks() {
            return Map.of();
        }

        @Override
        public boolean votesWith(NodeId peer) {
            return false;
        }
    };
}
