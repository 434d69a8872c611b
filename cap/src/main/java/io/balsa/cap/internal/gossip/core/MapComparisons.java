package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.internal.gossip.core.MapMessage.AskDifference;
import io.balsa.cap.internal.gossip.core.MapMessage.Bucket;
import io.balsa.raft.core.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Compares the whole map with one member after the other, part by part. Says what to ask, and {@link MapReplica} takes the answers over. */
final class MapComparisons {
    /** A comparison gives way to another one after this time without an answer. */
    private static final long SILENCE_MILLIS = 10_000;

    private final MapOptions options;
    private final KeyBuckets keys;
    private final Map<NodeId, MapPeer> peers;
    private final BiConsumer<NodeId, MapMessage> send;

    private Optional<MapComparison> comparison = Optional.empty();
    private long number;
    private boolean isTakingAll;
    /** Members that also had more than they could send at once. */
    private final Set<NodeId> waiting = new LinkedHashSet<>();

    /**
     * @param run numbers the first comparison. A late response to an earlier run must not match, or the parts before it would be skipped.
     * @param peers the other members, as they change
     */
    MapComparisons(
            long run,
            MapOptions options,
            KeyBuckets keys,
            Map<NodeId, MapPeer> peers,
            BiConsumer<NodeId, MapMessage> send) {
        this.number = run - 1;
        this.options = options;
        this.keys = keys;
        this.peers = peers;
        this.send = send;
    }

    void membersChanged() {
        waiting.retainAll(peers.keySet());
        comparison = comparison.filter(present -> peers.containsKey(present.with));
        isTakingAll &= !peers.isEmpty();
    }

    void disconnected(NodeId member) {
        waiting.remove(member);
        comparison = comparison.filter(present -> !present.with.equals(member));
    }

    /** Fetches also the parts that are the same, once. */
    void takeAll() {
        isTakingAll = !peers.isEmpty();
    }

    boolean isTakingAll() {
        return isTakingAll;
    }

    /** Compares with a member now, or after the present comparison. */
    void begin(NodeId member, long nowMillis) {
        if (!peers.get(member).isConnected) {
            // Its last messages may be read after the connection has ended.
            return;
        }
        if (comparison.isEmpty()) {
            number++;
            comparison = Optional.of(new MapComparison(number, member, fetchesAll(), nowMillis));
            ask(comparison.get());
        } else if (!comparison.get().with.equals(member)) {
            waiting.add(member);
        }
    }

    /** Like {@link #begin}, for a member that has more writes than it can send. A comparison in progress may have passed their keys. */
    void catchUp(NodeId member, long nowMillis) {
        comparison
                .filter(current -> current.with.equals(member) && current.seenAtFirst != null)
                .ifPresent(current -> current.isOutdated = true);
        begin(member, nowMillis);
    }

    private boolean fetchesAll() {
        return isTakingAll || options.synchronization() == Synchronization.FULL;
    }

    private void ask(MapComparison present) {
        long[] hashes = present.isOfAll ? hashesToFetchAll(present.next) : keys.hashes();
        send.accept(present.with, new AskDifference(present.number, present.next, hashes));
    }

    /** Only buckets that are empty on both nodes match, and so cost no round trip. Without hashes, the peer sends the next bucket. */
    private long[] hashesToFetchAll(int next) {
        if (next >= KeyBuckets.COUNT || !keys.bucket(next).isEmpty()) {
            return new long[0];
        }
        long[] hashes = keys.hashes();
        for (int bucket = next; bucket < hashes.length; bucket++) {
            if (!keys.bucket(bucket).isEmpty()) {
                hashes[bucket] = ~hashes[bucket];
            }
        }
        return hashes;
    }

    /** A question or its answer may have been lost. A node that stays silent makes room for the next one. */
    void askAgain(long nowMillis) {
        MapComparison present = comparison.orElse(null);
        if (present == null) {
            return;
        }
        if (present.advances) {
            present.advances = false;
            present.advancedMillis = nowMillis;
        } else if (nowMillis - present.advancedMillis >= SILENCE_MILLIS && !waiting.isEmpty()) {
            comparison = Optional.empty();
            NodeId next = waiting.iterator().next();
            waiting.remove(next);
            waiting.add(present.with);
            begin(next, nowMillis);
        } else {
            ask(present);
        }
    }

    /**
     * Compares all with one member after the other, where that is asked for.
     *
     * @param interval the number of the present one, which chooses the member
     */
    void fetchAll(long interval, long nowMillis) {
        List<NodeId> connected = peers.keySet().stream()
                .filter(node -> peers.get(node).isConnected)
                .toList();
        if (fetchesAll() && !connected.isEmpty()) {
            begin(connected.get((int) (interval % connected.size())), nowMillis);
        }
    }

    /** Whether an answer is the next one of the present comparison. */
    boolean isAwaited(NodeId from, Bucket theirs) {
        MapComparison present = comparison.orElse(null);
        if (present == null || !present.with.equals(from) || theirs.bucket() < present.next) {
            return false;
        }
        if (theirs.comparison() != present.number && theirs.comparison() != 0) {
            // A question is repeated when its answer is late, so the answer may come twice.
            return false;
        }
        present.advances = true;
        if (present.seenAtFirst == null) {
            present.seenAtFirst = theirs.seen();
        }
        return true;
    }

    /**
     * Asks for the part after one that was taken over.
     *
     * @param isComplete false if this copy had no capacity for all of that part
     */
    void askAfter(int bucket, boolean isComplete) {
        MapComparison present = comparison.orElseThrow();
        if (!isComplete) {
            // The comparison goes on, since later parts may have removals.
            present.seenAtFirst = VersionVector.EMPTY;
        }
        present.next = bucket + 1;
        ask(present);
    }

    /** Ends the present comparison, and returns what the other node had seen when it began; nothing if an item was left out. */
    VersionVector end() {
        MapComparison present = comparison.orElseThrow();
        comparison = Optional.empty();
        isTakingAll &= !present.isOfAll;
        if (present.isOutdated) {
            waiting.add(present.with);
        }
        return present.seenAtFirst;
    }

    /** Gives the members that waited for the end of a comparison. Perhaps nothing of theirs is missing any more. */
    List<NodeId> takeWaiting() {
        List<NodeId> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }
}
