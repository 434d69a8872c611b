package io.balsa.cap.gossip.core;

import io.balsa.cap.gossip.core.MapMessage.Bucket;
import io.balsa.cap.gossip.core.MapMessage.Digest;
import io.balsa.raft.core.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * The writes that a copy must fetch before it is complete: what each member had when they connected, and what the copy has left out since.
 * Writes in flight do not count, or a busy map would never be complete.
 */
final class MapBacklog {
    /** Members that stay silent for this long after the start do not keep the map, for instance while its configuration is rolled out. */
    private static final long SILENCE_MILLIS = 5_000;

    private final Map<NodeId, VersionVector> owed = new HashMap<>();
    private boolean hasHeard;
    private long silentUntilMillis = -1;

    void connected(NodeId member, long nowMillis) {
        owed.remove(member);
        if (silentUntilMillis < 0) {
            silentUntilMillis = nowMillis + SILENCE_MILLIS;
        }
    }

    /** Notes what a member has, if this is the first message of the connection that says so. */
    void heard(NodeId member, MapMessage message) {
        if (message instanceof Digest digest) {
            owed.putIfAbsent(member, digest.seen());
        } else if (message instanceof Bucket bucket) {
            owed.putIfAbsent(member, bucket.seen());
        }
        hasHeard |= !owed.isEmpty();
    }

    /** The copy had no capacity for some of these writes of a member. */
    void leftOut(NodeId member, VersionVector writes) {
        owed.merge(member, writes, VersionVector::merge);
    }

    /** What only a disconnected member has does not count: it may have lost its copy. */
    boolean isPending(VersionVector seen, Map<NodeId, MapPeer> peers, long nowMillis) {
        for (Map.Entry<NodeId, MapPeer> peer : peers.entrySet()) {
            if (peer.getValue().isConnected
                    && !seen.containsAll(owed.getOrDefault(peer.getKey(), VersionVector.EMPTY))) {
                return true;
            }
        }
        return !hasHeard && nowMillis < silentUntilMillis;
    }
}
