package io.balsa.cap.internal.gossip;

import io.balsa.raft.core.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the peers that are connected, but have sent nothing that a map accepts: they don't keep it, or merge it differently. A peer with a longer
 * interval may be among them until its first round, so this is only fit for a warning. Thread-safe.
 */
final class SilentMapPeers {
    private final long intervalMillis;
    private final Map<NodeId, Long> connectedMillis = new HashMap<>();
    /** Each direction has its own connection, so a peer may be heard before it is connected. */
    private final Set<NodeId> heard = new HashSet<>();

    private long nowMillis;

    SilentMapPeers(long intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    synchronized void tick(long millis) {
        nowMillis = millis;
    }

    synchronized void connected(NodeId peer) {
        connectedMillis.put(peer, nowMillis);
    }

    synchronized void disconnected(NodeId peer) {
        connectedMillis.remove(peer);
        heard.remove(peer);
    }

    synchronized void heard(NodeId peer) {
        heard.add(peer);
    }

    synchronized List<NodeId> among(Set<NodeId> members) {
        return members.stream()
                .filter(member -> !heard.contains(member)
                        && nowMillis - connectedMillis.getOrDefault(member, nowMillis) > intervalMillis)
                .sorted()
                .toList();
    }
}
