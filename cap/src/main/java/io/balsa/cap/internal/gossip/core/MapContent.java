package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.latestRun;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ofNode;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.onlyIf;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.cap.internal.gossip.core.MapMessage.Bucket;
import io.balsa.cap.internal.gossip.core.MapMessage.Item;
import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Applies local and received writes to the keys of a {@link MapReplica}, and tracks which ones it has seen. It sends nothing. Not thread-safe.
 *
 * <p>The invariant behind all this: if a write is in {@link #seen}, then this copy had the state of its key with that write, or a later one.
 * So a version that was seen and is not there is gone.
 */
final class MapContent {
    /** The end of a run's number is random. It also distinguishes the higher numbers that runs take. */
    private static final int RUN_SPREAD = 1 << 10;

    private final MergeStrategy strategy;
    private final MapKeys keys;
    private final MembersClock clock;
    private final LongSupplier nowMillis;
    private final Predicate<VersionVector> isSeenByAll;
    /** Updates that came before those that precede them: from which number on, and up to which. */
    private final Map<Replica, long[]> ahead = new HashMap<>();

    private Replica self;
    private VersionVector seen = VersionVector.EMPTY;
    private HybridTime time = HybridTime.ZERO;

    MapContent(
            Replica self,
            MergeStrategy strategy,
            MapKeys keys,
            MembersClock clock,
            LongSupplier nowMillis,
            Predicate<VersionVector> isSeenByAll) {
        this.self = Objects.requireNonNull(self, "self");
        this.strategy = strategy;
        this.keys = keys;
        this.clock = clock;
        this.nowMillis = nowMillis;
        this.isSeenByAll = isSeenByAll;
    }

    Replica self() {
        return self;
    }

    VersionVector seen() {
        return seen;
    }

    HybridTime time() {
        return time;
    }

    Dot write(String key, byte[] value, long wallMillis) {
        leaveFuture();
        time = next(time, clock.at(wallMillis));
        Dot dot = new Dot(self, seen.get(self) + 1);
        seen = seen.with(dot);
        VersionVector history = historyOf(keys.get(key)).with(dot);
        store(key, new Versions(history, MergeRules.settle(strategy, List.of(new Version(dot, time, value)))));
        return dot;
    }

    /** The writes that another node may still replace. The others are left out, or histories would grow with each run of a node. */
    private VersionVector historyOf(Versions versions) {
        if (versions == null) {
            return VersionVector.EMPTY;
        }
        return isSeenByAll.test(versions.history()) ? MergeRules.presentWrites(versions) : versions.history();
    }

    /**
     * A later run of this node has written already: the clock that numbers runs was set back. This run takes a later number, also for the
     * writes that it has made, since the other nodes take them for replaced.
     */
    void followLaterRun(long latest) {
        if (latest <= self.run()) {
            return;
        }
        Replica before = self;
        // Another run may have followed the same one, and not every node knows it.
        self = new Replica(self.node(), latest + 1 + self.run() % RUN_SPREAD);
        for (String key : List.copyOf(keys.writes().between(before, 0, ALL))) {
            Dot dot = new Dot(self, seen.get(self) + 1);
            seen = seen.with(dot);
            store(key, MergeRules.renumbered(keys.get(key), before, dot, same -> same));
        }
    }

    void follow(HybridTime other) {
        if (!clock.isTooLate(other)) {
            time = time.compareTo(other) >= 0 ? time : other;
        }
    }

    /**
     * Ends the effect of a clock that was years ahead. Writes with its times would win over later ones until then, so they are made again. This
     * node's clock was wrong if it is so without a message of another node.
     */
    void leaveFuture() {
        if (clock.isTooLate(time)) {
            time = clock.latest();
            keys.all().forEach(this::takeOutOfFuture);
        }
    }

    private void takeOutOfFuture(String key) {
        for (Version late : keys.get(key).present()) {
            boolean isMeant = late.dot().replica().equals(self) || strategy == MergeStrategy.LAST_WRITE_WINS;
            if (isMeant && clock.isTooLate(late.time())) {
                Dot dot = new Dot(self, seen.get(self) + 1);
                seen = seen.with(dot);
                time = next(time, clock.at(clock.own()));
                store(key, MergeRules.renumbered(keys.get(key), late.dot().replica(), dot, wrong -> time));
            }
        }
    }

    void merge(Item item) {
        // First: otherwise a later run could replace what this one has written.
        followLaterRun(latestRun(item.versions().history(), self.node()));
        Versions mine = keys.get(item.key());
        Versions theirs = MergeRules.without(item.versions(), version -> isGone(version, mine));
        if (mine == null && MergeRules.isRemoved(theirs) && seen.containsAll(theirs.history())) {
            return;
        }
        Versions merged = mine == null ? theirs : MergeRules.merge(mine, theirs, strategy);
        for (Version version : item.versions().present()) {
            follow(version.time());
        }
        store(item.key(), merged);
        takeOutOfFuture(item.key());
        Optional.ofNullable(mine)
                .flatMap(before -> hiddenByAnotherRun(before, item.versions(), merged))
                .ifPresent(own -> write(item.key(), own.value(), time.millis()));
        if (mine == null && strategy == MergeStrategy.LAST_WRITE_WINS && MergeRules.hidesWriteOf(merged, self)) {
            // This run wrote the key and has nothing left of it, so it was removed, and the tombstone is gone.
            write(item.key(), null, time.millis());
        }
    }

    /** Whether a version was here before, and was replaced or removed since. It may come once more. */
    private boolean isGone(Version version, Versions mine) {
        boolean wasHere = seen.contains(version.dot()) && (mine == null || !MergeRules.has(mine, version.dot()));
        // A removal that is forgotten here still hides earlier writes. Their node must hear of it to repeat them.
        return wasHere && (!version.isRemoval() || clock.isTooLate(version.time()));
    }

    /**
     * With {@link MergeStrategy#LAST_WRITE_WINS}, a node that starts with a slow clock may write a key with an earlier time than in its run
     * before. It repeats the write, with a later time.
     */
    private Optional<Version> hiddenByAnotherRun(Versions mine, Versions theirs, Versions merged) {
        boolean isOfAnotherRun = strategy == MergeStrategy.LAST_WRITE_WINS
                && theirs.present().stream()
                        .map(version -> version.dot().replica())
                        .anyMatch(replica -> replica.node().equals(self.node()) && !replica.equals(self));
        return mine.present().stream()
                .filter(own -> isOfAnotherRun && own.dot().replica().equals(self) && !MergeRules.has(merged, own.dot()))
                .findFirst();
    }

    void store(String key, Versions versions) {
        keys.store(key, versions, nowMillis.getAsLong());
    }

    /** Counts the writes in between as seen, once those before them are. */
    void advance(VersionVector after, VersionVector upTo) {
        upTo.withoutDeparted().forEach((replica, number) -> advance(replica, after, number));
        seen = seen.merge(onlyIf(
                upTo.departed(),
                run -> run.run() == DepartedRuns.AFTER_THE_END || seen.containsAll(ofNode(after, run.node()))));
    }

    private void advance(Replica replica, VersionVector allAfter, long upTo) {
        long after = allAfter.get(replica);
        if (upTo == ALL) {
            if (seen.containsAll(ofNode(allAfter, replica.node()))) {
                see(replica, upTo);
            }
        } else if (seen.get(replica) >= after) {
            see(replica, upTo);
        } else {
            long[] range = ahead.computeIfAbsent(replica, unused -> new long[] {after, upTo});
            if (range[1] >= after && range[0] <= after) {
                range[1] = Math.max(range[1], upTo);
            } else {
                ahead.put(replica, new long[] {after, upTo});
            }
        }
    }

    void seeAll(VersionVector writes) {
        writes.withoutDeparted().forEach(this::see);
        seen = seen.merge(writes.departed());
    }

    /** See {@link MapReplica#setFormer}. */
    void seeDeparted(Collection<NodeId> nodes) {
        seen = seen.withAll(nodes.stream().map(DepartedRuns::left).toList());
    }

    void see(Replica replica, long number) {
        if (number > seen.get(replica)) {
            seen = seen.with(new Dot(replica, number));
        }
        long[] next = ahead.get(replica);
        if (next != null && next[0] <= seen.get(replica)) {
            ahead.remove(replica);
            see(replica, next[1]);
        }
    }

    /** Counts all writes of these runs as seen. */
    void seeEnded(VersionVector runs) {
        seen = seen.merge(runs);
        ahead.keySet().removeIf(run -> seen.get(run) == ALL);
    }

    /** What the other node has seen and does not have any more is gone. */
    void removeMissing(Bucket theirs) {
        Set<String> there = new HashSet<>();
        theirs.items().forEach(item -> there.add(item.key()));
        for (String key : List.copyOf(keys.parts().bucket(theirs.bucket()).keySet())) {
            if (!there.contains(key)) {
                removeSeen(key, Optional.empty(), theirs.seen());
            }
        }
    }

    /**
     * Removes the versions of a key that another node has seen and no longer has. Their history does not tell: it may leave out writes that all
     * members had when this node was none.
     */
    @SuppressWarnings("ReferenceEquality") // The same object is returned if nothing was removed.
    void removeSeen(String key, Optional<Versions> there, VersionVector seenThere) {
        Versions mine = keys.get(key);
        if (mine == null) {
            return;
        }
        Versions left = MergeRules.without(
                mine,
                version -> seenThere.contains(version.dot())
                        && there.filter(theirs -> MergeRules.has(theirs, version.dot()))
                                .isEmpty());
        boolean isGone = there.isEmpty() && left.present().isEmpty() && seenThere.containsAll(left.history());
        if (isGone || left != mine) {
            store(key, isGone ? null : left);
        }
    }

    /** The time of the next write. */
    private static HybridTime next(HybridTime last, long wallMillis) {
        return wallMillis > last.millis()
                ? new HybridTime(wallMillis, 0)
                : new HybridTime(last.millis(), last.count() + 1);
    }
}
