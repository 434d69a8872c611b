package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The final entries of a {@link VersionVector}: that a node has left the cluster, and that all its writes were seen. They stay forever, or a late
 * write could revive a key. But they change only when a member leaves, so vectors share them, and compare them by a fingerprint. Immutable.
 */
public final class DepartedRuns {
    /** A run of a node that is no member any more. Real runs have numbers of a clock. */
    public static final long AFTER_THE_END = Long.MAX_VALUE / 2;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    public static final DepartedRuns NONE = new DepartedRuns(new Dot[0]);

    /** Sorted. */
    private final Dot[] entries;

    /** FNV-1a of the entries. It is part of the protocol. */
    public final long fingerprint;

    private DepartedRuns(Dot[] entries) {
        this.entries = entries;
        long hash = FNV_OFFSET;
        for (Dot entry : entries) {
            String id = entry.replica().node().value();
            for (int i = 0; i < id.length(); i++) {
                hash = (hash ^ id.charAt(i)) * FNV_PRIME;
            }
            hash = (hash ^ (entry.number() == ALL ? '!' : ' ')) * FNV_PRIME;
        }
        fingerprint = hash;
    }

    /** The entry which says that a node has left. */
    static Dot left(NodeId node) {
        return new Dot(new Replica(node, AFTER_THE_END), 1);
    }

    /** The entry for all that a node wrote before it left. */
    static Dot allWritesOf(NodeId node) {
        return new Dot(new Replica(node, AFTER_THE_END - 1), ALL);
    }

    public static boolean isFinal(Dot entry) {
        return entry.number() == 1
                ? entry.replica().run() == AFTER_THE_END
                : entry.number() == ALL && entry.replica().run() == AFTER_THE_END - 1;
    }

    public int size() {
        return entries.length;
    }

    public Stream<Dot> stream() {
        return Arrays.stream(entries);
    }

    private boolean has(Dot entry) {
        return Arrays.binarySearch(entries, entry) >= 0;
    }

    /** The entries of one node, sorted. */
    public List<Dot> of(NodeId node) {
        return entries.length == 0
                ? List.of()
                : Stream.of(allWritesOf(node), left(node)).filter(this::has).toList();
    }

    /** See {@link VersionVector#get}. */
    public long get(Replica replica) {
        if (entries.length == 0 || replica.run() > AFTER_THE_END) {
            return 0;
        }
        Dot entry = replica.run() == AFTER_THE_END ? left(replica.node()) : allWritesOf(replica.node());
        return has(entry) ? entry.number() : 0;
    }

    /** The entries that the other lacks. */
    public List<Dot> beyond(DepartedRuns other) {
        return entries.length == 0 || fingerprint == other.fingerprint
                ? List.of()
                : stream().filter(entry -> !other.has(entry)).toList();
    }

    public DepartedRuns with(List<Dot> more) {
        List<Dot> added = new ArrayList<>(more);
        added.removeIf(this::has);
        return added.isEmpty()
                ? this
                : new DepartedRuns(Stream.concat(stream(), added.stream())
                        .sorted()
                        .distinct()
                        .toArray(Dot[]::new));
    }

    public DepartedRuns onlyIf(Predicate<Dot> isKept) {
        return stream().allMatch(isKept)
                ? this
                : new DepartedRuns(stream().filter(isKept).toArray(Dot[]::new));
    }
}
