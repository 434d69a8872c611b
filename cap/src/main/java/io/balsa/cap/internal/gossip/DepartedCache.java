package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the {@linkplain VersionVector#departed entries of departed nodes} out of a map's messages. Each frame lists the fingerprints that its
 * sender has cached, and frames to that node carry such a fingerprint instead of the entries. Earlier versions list none, so they get the entries.
 * Not thread-safe.
 */
final class DepartedCache {
    private static final int MAX_LISTED = 4;

    /** The others are for frames in flight. */
    private static final int MAX_CACHED = 2 * MAX_LISTED;

    /** The most recently used comes first. */
    private final Deque<VersionVector> cached = new ArrayDeque<>();

    private final Map<NodeId, List<Long>> listedByPeer = new HashMap<>();

    /** Caches the entries of a vector that is sent or received. */
    void add(VersionVector vector) {
        VersionVector departed = vector.departed();
        if (!departed.equals(VersionVector.EMPTY)) {
            VersionVector shared = find(departed.departedFingerprint())
                    .orElseGet(() -> cached.isEmpty() ? departed : sharing(departed, cached.getFirst()));
            cached.remove(shared);
            cached.addFirst(shared);
            if (cached.size() > MAX_CACHED) {
                cached.removeLast();
            }
        }
    }

    /** New entries usually extend the latest ones, whose heap they then share. */
    private static VersionVector sharing(VersionVector departed, VersionVector latest) {
        return departed.containsAll(latest) ? latest.merge(departed) : departed;
    }

    Optional<VersionVector> find(long fingerprint) {
        return cached.stream()
                .filter(each -> each.departedFingerprint() == fingerprint)
                .findFirst();
    }

    /** The fingerprints for the next frame. */
    List<Long> listed() {
        return cached.isEmpty()
                ? List.of()
                : cached.stream()
                        .limit(MAX_LISTED)
                        .map(VersionVector::departedFingerprint)
                        .toList();
    }

    List<Long> listedBy(NodeId peer) {
        return listedByPeer.getOrDefault(peer, List.of());
    }

    void received(NodeId peer, List<Long> listed) {
        listedByPeer.put(peer, List.copyOf(listed.subList(0, Math.min(MAX_LISTED, listed.size()))));
    }

    /** Call this when a connection opens or closes. The next process may be of an earlier version, which would ignore a fingerprint. */
    void forget(NodeId peer) {
        listedByPeer.remove(peer);
    }
}
