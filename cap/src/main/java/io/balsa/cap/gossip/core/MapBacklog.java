package io.balsa.cap.gossip.core;

import io.balsa.cap.gossip.core.MapMessage.Bucket;
import io.balsa.cap.gossip.core.MapMessage.Digest;
import io.balsa.raft.core.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * The writes that a copy must fetch before it is complete: what each member had when they connected, and what the copy has left out since.
 * Writes in flight do not count, or a busy map would never be complete. Each direction has its own connection, so a member may be heard before
 * it can be reached; only what it says afterwards counts.
 */
final class MapBacklog {
    /** Members that stay silent for this long after the start do not keep the map, for instance while its configuration is rolled out. */
    private static final long SILENCE_MILLIS = 5_000;

    private final Map<NodeId, VersionVector> owed = new HashMap<>();
    /** Members that have not said what they have since they connected, and until when their earlier word stands in for that. */
    private final Map<NodeId, Long> awaitedUntilMillis = new HashMap<>();

    /** Whether the copy has ever had all that a member reported. */
    private boolean hasFetched;

    private long silentUntilMillis = SILENCE_MILLIS;

    void connected(NodeId member, long nowMillis) {
        if (awaitedUntilMillis.put(member, nowMillis + SILENCE_MILLIS) == null) {
            silentUntilMillis = nowMillis + SILENCE_MILLIS;
        }
    }

    /** Notes what a member has, if this is the first message of the connection that says so. */
    void heard(NodeId member, MapMessage message) {
        if (message instanceof Digest digest) {
            owe(member, digest.seen());
        } else if (message instanceof Bucket bucket) {
            owe(member, bucket.seen());
        }
    }

    private void owe(NodeId member, VersionVector writes) {
        if (awaitedUntilMillis.remove(member) != null) {
            owed.put(member, writes);
        }
    }

    /** The copy had no capacity for some of these writes of a member. */
    void leftOut(NodeId member, VersionVector writes) {
        owed.merge(member, writes, VersionVector::merge);
    }

    /** What only a disconnected member has does not count: it may have lost its copy. */
    boolean isPending(VersionVector seen, Map<NodeId, MapPeer> peers, long nowMillis) {
        for (Map.Entry<NodeId, MapPeer> peer : peers.entrySet()) {
            if (peer.getValue().isConnected) {
                long untilMillis = awaitedUntilMillis.getOrDefault(peer.getKey(), Long.MAX_VALUE);
                boolean hasAll = seen.containsAll(owed.getOrDefault(peer.getKey(), VersionVector.EMPTY));
                if (!hasAll && nowMillis < untilMillis) {
                    return true;
                }
                hasFetched |= !awaitedUntilMillis.containsKey(peer.getKey());
            }
        }
        return !hasFetched && !peers.isEmpty() && nowMillis < silentUntilMillis;
    }
}
