package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** For each replica, which of its writes was the last to a key. Finds the keys that a node lacks without looking at all. */
final class WriteIndex {
    private final NavigableMap<Replica, NavigableMap<Long, String>> keys = new TreeMap<>();

    /** Notes that the writes behind a key changed; either may be null. */
    void changed(String key, Versions before, Versions after) {
        VersionVector old = before == null ? VersionVector.EMPTY : before.history();
        VersionVector now = after == null ? VersionVector.EMPTY : after.history();
        old.forEach((replica, number) -> {
            if (now.get(replica) != number) {
                // Another key may have taken the place, if two runs of a node had the same number.
                keys.computeIfPresent(replica, (run, writes) -> {
                    writes.remove(number, key);
                    return writes.isEmpty() ? null : writes;
                });
            }
        });
        now.forEach((replica, number) -> {
            if (old.get(replica) != number) {
                keys.computeIfAbsent(replica, unused -> new TreeMap<>()).put(number, key);
            }
        });
    }

    /** All runs that wrote to keys which are still here. */
    Collection<Replica> runs() {
        return keys.keySet();
    }

    /** The runs of a node, up to one, that wrote to keys which are still here. */
    Collection<Replica> runs(NodeId node, long upTo) {
        return List.copyOf(keys.subMap(new Replica(node, 0), true, new Replica(node, upTo), true)
                .keySet());
    }

    /** The number of the last write of a run that is still here, or 0. */
    long last(Replica run) {
        NavigableMap<Long, String> writes = keys.get(run);
        return writes == null ? 0 : writes.lastKey();
    }

    /** The keys of the writes of a replica after a number, up to another. */
    Collection<String> between(Replica replica, long after, long upTo) {
        NavigableMap<Long, String> writes = keys.get(replica);
        return writes == null || upTo <= after
                ? List.of()
                : writes.subMap(after, false, upTo, true).values();
    }
}
