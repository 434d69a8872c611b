package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.internal.gossip.core.MapMessage.Bucket;
import io.balsa.cap.internal.gossip.core.MapMessage.Digest;
import io.balsa.raft.core.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * The writes that a copy must fetch before it is complete: what each member had when they connected, and what the copy has left out since.
 * Writes in flight do not count, or a busy map would never be complete. Each direction has its own connection, so a member may be heard before
 * it can be reached; only what it says afterwards counts.
 */
final class MapBacklog {
    /** A member that stays silent for this long is assumed not to keep the map, as while its configuration is rolled out. */
    private static final long SILENCE_MILLIS = 5_000;

    private final Map<NodeId, VersionVector> owed = new HashMap<>();
    /** Members that have not reported since they connected, and until when they are awaited. */
    private final Map<NodeId, Long> awaitedUntilMillis = new HashMap<>();

    private boolean wasComplete;
    private long aloneUntilMillis = SILENCE_MILLIS;

    void connected(NodeId member, long nowMillis) {
        awaitedUntilMillis.put(member, nowMillis + SILENCE_MILLIS);
    }

    void disconnected(long nowMillis) {
        aloneUntilMillis = nowMillis + SILENCE_MILLIS;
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

    /**
     * What only a disconnected member has does not count: it may have lost its copy. Until this has found the copy complete once, it also waits
     * for a first report, and for that of each connected member, since some may be empty themselves.
     */
    boolean isPending(VersionVector seen, Map<NodeId, MapPeer> peers, long nowMillis) {
        owed.entrySet().removeIf(debt -> !peers.containsKey(debt.getKey()) || seen.containsAll(debt.getValue()));
        awaitedUntilMillis.keySet().retainAll(peers.keySet());
        boolean hasReport = false;
        for (Map.Entry<NodeId, MapPeer> peer : peers.entrySet()) {
            if (peer.getValue().isConnected) {
                Long untilMillis = awaitedUntilMillis.get(peer.getKey());
                boolean hasAll = !owed.containsKey(peer.getKey());
                if (untilMillis == null ? !hasAll : nowMillis < untilMillis && !(hasAll && wasComplete)) {
                    return true;
                }
                hasReport |= untilMillis == null;
            }
        }
        wasComplete |= hasReport;
        return !wasComplete && !peers.isEmpty() && nowMillis < aloneUntilMillis;
    }
}
