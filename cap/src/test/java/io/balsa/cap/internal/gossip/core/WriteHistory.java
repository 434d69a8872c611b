package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.raft.core.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All writes of a simulation, and which of them each writer replaced. It tells which must be there, and which must not. */
final class WriteHistory {
    /**
     * One write.
     *
     * @param id unique, and the value of the key unless this removed it
     * @param start counts the starts of its node
     * @param seen what its node had seen before
     * @param replaced the values that its node had for the key
     */
    record Write(
            int id,
            String key,
            boolean isRemoval,
            NodeId node,
            int start,
            Dot dot,
            HybridTime time,
            VersionVector seen,
            Set<Integer> replaced) {
        @Override
        public String toString() {
            return (isRemoval ? "removal " : "value ") + id + " of " + key + " by " + dot + " at " + time
                    + " in place of " + replaced;
        }
    }

    /** No right clock of a simulation comes to this time. */
    private static final long YEARS_MILLIS = 1L << 40;

    private final Map<String, List<Write>> writes = new HashMap<>();
    private final Map<NodeId, Integer> starts = new HashMap<>();
    /** Writes that no node had when one ended. They may be gone with it. */
    private final Set<Integer> uncertain = new HashSet<>();

    /** Removals whose tombstone expired on one node before another had seen it. */
    private final Set<Integer> expired = new HashSet<>();

    private final boolean doTombstonesExpire;
    private int last;
    private int lastBeforeStart;

    WriteHistory(boolean doTombstonesExpire) {
        this.doTombstonesExpire = doTombstonesExpire;
    }

    static int idOf(Version version) {
        return ByteBuffer.wrap(version.value()).getInt();
    }

    private static Set<Integer> ids(MapReplica replica, String key) {
        Set<Integer> ids = new HashSet<>();
        Versions versions = replica.versions(key);
        if (versions != null) {
            versions.present().stream()
                    .filter(version -> !version.isRemoval())
                    .forEach(version -> ids.add(idOf(version)));
        }
        return ids;
    }

    /** The last write so far. */
    int last() {
        return last;
    }

    /** A node has started anew; the others go on. */
    void started(NodeId node, Collection<MapReplica> others) {
        starts.merge(node, 1, Integer::sum);
        lastBeforeStart = last;
        writes.forEach((key, all) -> {
            Set<Integer> left = new HashSet<>();
            others.forEach(other -> left.addAll(ids(other, key)));
            all.stream().filter(write -> !left.contains(write.id())).forEach(write -> uncertain.add(write.id()));
        });
    }

    Write write(NodeId node, MapReplica replica, String key, boolean isRemoval, long wallMillis) {
        Set<Integer> replaced = ids(replica, key);
        VersionVector seen = replica.seen();
        int id = ++last;
        Dot dot = isRemoval
                ? replica.remove(key, wallMillis)
                : replica.put(key, ByteBuffer.allocate(4).putInt(id).array(), wallMillis);
        List<Version> present = replica.versions(key).present();
        // With some strategies, a removal leaves nothing that has a time.
        HybridTime time = present.isEmpty() ? HybridTime.ZERO : present.get(0).time();
        Write write = new Write(id, key, isRemoval, node, starts.get(node), dot, time, seen, replaced);
        writes.computeIfAbsent(key, unused -> new ArrayList<>()).add(write);
        return write;
    }

    /** Advances the time of all nodes, and records the tombstones that expire. */
    void tick(Collection<MapReplica> replicas, long millis) {
        for (MapReplica replica : replicas) {
            Map<String, Versions> before = new HashMap<>();
            if (doTombstonesExpire) {
                writes.keySet().forEach(key -> before.put(key, replica.versions(key)));
            }
            replica.tick(millis);
            before.forEach((key, versions) -> {
                if (versions != null
                        && replica.versions(key) == null
                        && replicas.stream().anyMatch(other -> !other.seen().containsAll(versions.history()))) {
                    writes.get(key).stream()
                            .filter(write ->
                                    write.isRemoval() && versions.history().contains(write.dot()))
                            .forEach(write -> expired.add(write.id()));
                }
            });
        }
    }

    /** Whether the writer has not ended since. */
    private boolean isKnown(Write write) {
        return starts.get(write.node()) == write.start();
    }

    /** The values that a node has. */
    List<Write> presentAt(MapReplica replica) {
        List<Write> present = new ArrayList<>();
        writes.forEach((key, all) -> {
            Set<Integer> ids = ids(replica, key);
            all.stream().filter(write -> ids.contains(write.id())).forEach(present::add);
        });
        return present;
    }

    /** The writes of a node that enough nodes have confirmed. */
    List<Write> confirmed(NodeId node, MapReplica replica, int copies) {
        long number = replica.confirmed(copies);
        List<Write> confirmed = new ArrayList<>();
        writes.values().forEach(all -> all.stream()
                .filter(write -> !write.isRemoval()
                        && write.node().equals(node)
                        // A node that has started anew has forgotten what it confirmed.
                        && write.id() > lastBeforeStart
                        && write.dot().replica().equals(replica.self())
                        && write.dot().number() <= number)
                .forEach(confirmed::add));
        return confirmed;
    }

    /** The writes of a node that it takes for confirmed, and that fewer nodes have. */
    List<Write> wronglyConfirmed(NodeId node, MapReplica replica, int copies, Collection<MapReplica> all) {
        return confirmed(node, replica, copies).stream()
                .filter(write -> all.stream()
                                .filter(there -> there.seen().contains(write.dot()))
                                .count()
                        < copies)
                .toList();
    }

    /** Whether a value is missing on a node although no write that could replace it was ever made. */
    boolean isLost(Write write, MapReplica replica) {
        if (write.isRemoval()
                // The others count it from when they take it.
                || write.time().millis() > YEARS_MILLIS
                || uncertain.contains(write.id())
                || ids(replica, write.key()).contains(write.id())) {
            return false;
        }
        List<Write> all = writes.get(write.key());
        boolean isReplaced = all.stream()
                .anyMatch(other -> other.replaced().contains(write.id())
                        // A later run replaces what its node wrote before, also if only its number is higher.
                        || (other.node().equals(write.node())
                                && (other.start() > write.start()
                                        || other.dot().replica().run()
                                                > write.dot().replica().run())));
        if (isReplaced) {
            return false;
        }
        if (replica.strategy() != MergeStrategy.LAST_WRITE_WINS) {
            return true;
        }
        Versions versions = replica.versions(write.key());
        boolean isRemoved = versions == null || MergeRules.isRemoved(versions);
        // A write is later than all that its node had seen.
        List<Write> laterRemovals = all.stream()
                .filter(other -> other.isRemoval()
                        && (other.time().compareTo(write.time()) >= 0 || mayBeRepeated(other))
                        && !(isKnown(other) && write.seen().contains(other.dot())))
                .toList();
        if (isRemoved) {
            return laterRemovals.isEmpty();
        }
        // An expired tombstone no longer hides an older value that its writer had not seen.
        return versions.present().get(0).time().compareTo(write.time()) < 0
                && laterRemovals.stream().noneMatch(removal -> expired.contains(removal.id()));
    }

    /** Whether a write may count from a later time: its node repeats it if an earlier run of the node, with a later time, hides it. */
    private boolean mayBeRepeated(Write write) {
        return writes.get(write.key()).stream()
                .anyMatch(earlier -> earlier.node().equals(write.node()) && earlier.start() < write.start());
    }

    /** The values of a key on a node that were replaced by a write up to a number. */
    List<String> risen(MapReplica replica, String key, int upTo) {
        List<String> risen = new ArrayList<>();
        Versions versions = replica.versions(key);
        if (versions == null || !writes.containsKey(key)) {
            return risen;
        }
        Set<Dot> present = new HashSet<>();
        versions.present().forEach(version -> present.add(version.dot()));
        for (Write write : writes.get(key)) {
            // A run that takes a higher number may bring back what others replaced before. Then the dot is another one.
            if (!write.isRemoval() && present.contains(write.dot())) {
                writes.get(key).stream()
                        .filter(other -> other.id() <= upTo
                                && isKnown(other)
                                && other.replaced().contains(write.id()))
                        .forEach(other -> risen.add(write + ", replaced by " + other));
            }
        }
        return risen;
    }

    /** What is wrong on a node when all have exchanged everything. */
    List<String> findings(NodeId node, MapReplica replica) {
        List<String> findings = new ArrayList<>();
        writes.forEach((key, all) -> {
            all.stream()
                    .filter(write -> isLost(write, replica))
                    .forEach(write -> findings.add(node + " has lost " + write));
            risen(replica, key, last).forEach(risen -> findings.add(node + " still has " + risen));
        });
        return findings;
    }
}
