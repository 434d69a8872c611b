package io.balsa.cap.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;

import io.balsa.cap.internal.gossip.core.DepartedRuns;
import io.balsa.cap.internal.gossip.core.VersionVectorAccess;
import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * For each replica, up to which number its writes are meant. Immutable.
 *
 * <p>A replica that has ended writes nothing more. When all members have all of its writes, its entry means all of
 * them, and those of the earlier runs of its node, too. So a vector does not grow with each restart of a node. The
 * entries of nodes that have left the cluster are kept apart, so that writes and comparisons do not visit them.
 */
public final class VersionVector {
    /** No write at all. */
    public static final VersionVector EMPTY = new VersionVector(new Replica[0], new long[0], DepartedRuns.NONE);

    static {
        VersionVectorAccess.install(new Functions());
    }

    /** Sorted. No entry covers another, so only the first of a node can be {@code ALL}. */
    private final Replica[] replicas;

    private final long[] numbers;
    private final DepartedRuns departed;

    private VersionVector(Replica[] replicas, long[] numbers, DepartedRuns departed) {
        this.replicas = replicas;
        this.numbers = numbers;
        this.departed = departed;
    }

    /** The writes of one replica up to this one. */
    public static VersionVector of(Dot dot) {
        return EMPTY.with(dot);
    }

    /** The entries of nodes that have left the cluster, as far as they are final. */
    public VersionVector departed() {
        return departed.size() == 0 ? EMPTY : new VersionVector(EMPTY.replicas, EMPTY.numbers, departed);
    }

    /** All entries but the {@link #departed} ones. */
    public VersionVector withoutDeparted() {
        return departed.size() == 0 ? this : new VersionVector(replicas, numbers, DepartedRuns.NONE);
    }

    /** Identifies the {@link #departed} entries, on all nodes alike. */
    public long departedFingerprint() {
        return departed.fingerprint;
    }

    /** The number of the last write of a replica, or 0. */
    public long get(Replica replica) {
        int at = ceiling(replica);
        return isOf(replica.node(), at) && (replicas[at].run() == replica.run() || numbers[at] == ALL)
                ? numbers[at]
                : departed.get(replica);
    }

    private int ceiling(Replica replica) {
        int at = Arrays.binarySearch(replicas, replica);
        return at >= 0 ? at : -at - 1;
    }

    private boolean isOf(NodeId node, int at) {
        return at < replicas.length && replicas[at].node().equals(node);
    }

    private List<Dot> entriesOf(NodeId node) {
        List<Dot> entries = new ArrayList<>(departed.of(node));
        for (int at = ceiling(new Replica(node, Long.MIN_VALUE)); isOf(node, at); at++) {
            entries.add(new Dot(replicas[at], numbers[at]));
        }
        return entries;
    }

    private List<Dot> entries() {
        List<Dot> entries = new ArrayList<>(size());
        forEach((replica, number) -> entries.add(new Dot(replica, number)));
        return entries;
    }

    /** The latest run of a node that has a write here, or 0. */
    long latestRun(NodeId node) {
        long latest = 0;
        for (Dot entry : entriesOf(node)) {
            latest = Math.max(latest, entry.replica().run());
        }
        return latest;
    }

    /** The entries of this vector that another does not have in full. */
    VersionVector beyond(VersionVector other) {
        return EMPTY.withAll(entriesBeyond(other));
    }

    private List<Dot> entriesBeyond(VersionVector other) {
        List<Dot> beyond = withoutDeparted().entries();
        beyond.addAll(departed.beyond(other.departed));
        beyond.removeIf(other::contains);
        return beyond;
    }

    /** The entries of a run, and of the earlier runs of its node. */
    VersionVector upTo(Replica last) {
        List<Dot> entries = entriesOf(last.node());
        entries.removeIf(entry -> entry.replica().run() > last.run());
        return EMPTY.withAll(entries);
    }

    /** The entries of one node. */
    VersionVector of(NodeId node) {
        return EMPTY.withAll(entriesOf(node));
    }

    VersionVector onlyIf(Predicate<Replica> isKept) {
        List<Dot> kept = entries();
        return kept.removeIf(entry -> !isKept.test(entry.replica())) ? EMPTY.withAll(kept) : this;
    }

    /** How many replicas have a write here. */
    int size() {
        return replicas.length + departed.size();
    }

    /** Whether a write is among them. */
    public boolean contains(Dot dot) {
        return get(dot.replica()) >= dot.number();
    }

    /**
     * Whether these writes to a key stand for another write to it: it is among them, or a later run of its node wrote to the key. That run
     * may not have known of it, but a node that starts anew means to replace what it wrote before.
     */
    boolean replaces(Dot dot) {
        for (int i = 0; i < replicas.length; i++) {
            Replica replica = replicas[i];
            if (replica.node().equals(dot.replica().node())
                    && (replica.run() > dot.replica().run()
                            || (replica.run() == dot.replica().run() && numbers[i] >= dot.number()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether all writes of the other are among them. */
    public boolean containsAll(VersionVector other) {
        for (int i = 0; i < other.replicas.length; i++) {
            if (get(other.replicas[i]) < other.numbers[i]) {
                return false;
            }
        }
        for (Dot entry : other.departed.beyond(departed)) {
            if (!contains(entry)) {
                return false;
            }
        }
        return true;
    }

    /** These writes, and those of the dot's replica up to the dot. */
    public VersionVector with(Dot dot) {
        if (get(dot.replica()) >= dot.number()) {
            return this;
        }
        return coversNoOther(dot) ? put(dot) : rebuiltWith(List.of(dot));
    }

    private static boolean coversNoOther(Dot dot) {
        return dot.number() != ALL && dot.replica().run() != DepartedRuns.AFTER_THE_END;
    }

    /** The same as {@link #with} for each dot, without copying the vector each time. */
    public VersionVector withAll(List<Dot> dots) {
        return switch (dots.size()) {
            case 0 -> this;
            case 1 -> with(dots.get(0));
            default -> rebuiltWith(dots);
        };
    }

    private VersionVector rebuiltWith(List<Dot> dots) {
        List<Dot> all = withoutDeparted().entries();
        List<Dot> finals = new ArrayList<>();
        dots.forEach(dot -> (DepartedRuns.isFinal(dot) ? finals : all).add(dot));
        DepartedRuns allDeparted = departed.with(finals);
        all.sort(Comparator.reverseOrder());
        Deque<Dot> kept = new ArrayDeque<>();
        boolean coversDeparted = false;
        for (Dot dot : all) {
            if (allDeparted.get(dot.replica()) < dot.number() && (kept.isEmpty() || !covers(kept.getFirst(), dot))) {
                kept.addFirst(dot);
                // A node that hears of its own removal takes a still later run.
                coversDeparted |= dot.replica().run() >= DepartedRuns.AFTER_THE_END
                        && allDeparted.of(dot.replica().node()).stream().anyMatch(entry -> covers(dot, entry));
            }
        }
        VersionVector others = ofSorted(kept);
        return new VersionVector(
                others.replicas,
                others.numbers,
                coversDeparted ? allDeparted.onlyIf(entry -> !others.contains(entry)) : allDeparted);
    }

    private static VersionVector ofSorted(Collection<Dot> entries) {
        Replica[] replicas = new Replica[entries.size()];
        long[] numbers = new long[entries.size()];
        int at = 0;
        for (Dot entry : entries) {
            replicas[at] = entry.replica();
            numbers[at++] = entry.number();
        }
        return new VersionVector(replicas, numbers, DepartedRuns.NONE);
    }

    private static boolean covers(Dot later, Dot earlier) {
        return later.replica().node().equals(earlier.replica().node())
                && (later.number() == ALL
                        || later.replica().run() == earlier.replica().run());
    }

    private VersionVector put(Dot dot) {
        int at = Arrays.binarySearch(replicas, dot.replica());
        if (at >= 0) {
            long[] advanced = numbers.clone();
            advanced[at] = dot.number();
            return new VersionVector(replicas, advanced, departed);
        }
        int place = -at - 1;
        Replica[] moreReplicas = new Replica[replicas.length + 1];
        long[] moreNumbers = new long[replicas.length + 1];
        System.arraycopy(replicas, 0, moreReplicas, 0, place);
        System.arraycopy(numbers, 0, moreNumbers, 0, place);
        moreReplicas[place] = dot.replica();
        moreNumbers[place] = dot.number();
        System.arraycopy(replicas, place, moreReplicas, place + 1, replicas.length - place);
        System.arraycopy(numbers, place, moreNumbers, place + 1, replicas.length - place);
        return new VersionVector(moreReplicas, moreNumbers, departed);
    }

    /** The writes of both. */
    public VersionVector merge(VersionVector other) {
        if (containsAll(other)) {
            return this;
        }
        // Entries of departed nodes that are here already stay shared.
        return departed.size() == 0 && other.containsAll(this) ? other : withAll(other.entriesBeyond(this));
    }

    /** Gives each replica that has a write here, with the number of the last one. */
    public void forEach(ObjLongConsumer<Replica> action) {
        for (int i = 0; i < replicas.length; i++) {
            action.accept(replicas[i], numbers[i]);
        }
        if (departed.size() > 0) {
            departed.stream().forEach(entry -> action.accept(entry.replica(), entry.number()));
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VersionVector vector
                && Arrays.equals(replicas, vector.replicas)
                && Arrays.equals(numbers, vector.numbers)
                && departed.fingerprint == vector.departed.fingerprint;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(numbers) + Long.hashCode(departed.fingerprint);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        forEach((replica, number) -> text.append(text.length() > 1 ? ", " : "")
                .append(replica)
                .append(':')
                .append(number));
        return text.append('}').toString();
    }

    private static final class Functions implements VersionVectorAccess.Functions {
        @Override
        public long latestRun(VersionVector vector, NodeId node) {
            return vector.latestRun(node);
        }

        @Override
        public VersionVector beyond(VersionVector vector, VersionVector other) {
            return vector.beyond(other);
        }

        @Override
        public VersionVector upTo(VersionVector vector, Replica last) {
            return vector.upTo(last);
        }

        @Override
        public VersionVector ofNode(VersionVector vector, NodeId node) {
            return vector.of(node);
        }

        @Override
        public VersionVector onlyIf(VersionVector vector, Predicate<Replica> isKept) {
            return vector.onlyIf(isKept);
        }

        @Override
        public int sizeOf(VersionVector vector) {
            return vector.size();
        }

        @Override
        public boolean replaces(VersionVector vector, Dot dot) {
            return vector.replaces(dot);
        }
    }
}
