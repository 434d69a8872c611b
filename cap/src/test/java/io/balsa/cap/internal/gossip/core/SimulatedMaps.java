package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.sizeOf;

import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.gossip.core.Version;
import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Nodes that keep a map, and a network between them that a seed cuts, delays and loses messages of. The seed also chooses how the map is
 * merged and spread, whether nodes join and leave the cluster meanwhile, and whether the clock of one is years ahead until
 * the end.
 */
public final class SimulatedMaps {
    private static final int KEYS = 12;
    private static final int STEPS = 2_000;
    private static final long INTERVAL_MILLIS = 100;
    private static final long YEARS_MILLIS = 70L * 365 * 24 * 3_600_000;
    /** Each node may compare the whole map with each other one, part by part, several times. */
    private static final int MOST_ROUNDS = 30_000;

    private final SplittableRandom random;
    private final SplittableRandom fullness;
    private boolean mayBeFull;
    /** Chooses the changes of members. */
    private final SplittableRandom changes;

    private final boolean doMembersChange;
    private final boolean isAClockWrong;
    private final MapOptions options;
    /** The members of the cluster. Each node learns of a change in its own time. */
    private final List<NodeId> nodes;

    private final Map<NodeId, MapReplica> replicas = new TreeMap<>();
    /** Messages under way from one node to another, in their order; no entry for a cut line. */
    private final Map<Line, Deque<MapMessage>> lines = new HashMap<>();

    private final WriteHistory history;
    /** What the owner of a key wrote last. */
    private final Map<String, Optional<Integer>> written = new TreeMap<>();

    private final TreeSet<String> uncertain = new TreeSet<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    /** How far the clock of each node is ahead. It changes with each start. */
    private final Map<NodeId, Long> clocks = new HashMap<>();

    private final boolean ownKeysOnly;
    private long millis = 1_000_000;
    private long runs;
    private final List<NodeId> removed = new ArrayList<>();

    private record Line(NodeId from, NodeId to) {}

    /**
     * A question to the other nodes.
     *
     * @param key that was asked for, or one of all
     * @param copies how many nodes must have answered
     * @param lastWrite at the time of the question
     * @param expected the writes that the reader must know of then
     */
    private record Read(
            NodeId node, long question, String key, int copies, int lastWrite, List<WriteHistory.Write> expected) {}

    private SimulatedMaps(long seed, boolean mayBeFull) {
        this.mayBeFull = mayBeFull;
        fullness = new SplittableRandom(seed + 1);
        random = new SplittableRandom(seed);
        changes = new SplittableRandom(~seed);
        doMembersChange = changes.nextInt(3) == 0;
        isAClockWrong = changes.nextInt(4) == 0;
        ownKeysOnly = random.nextInt(3) == 0;
        MergeStrategy[] strategies = MergeStrategy.values();
        options = new MapOptions(
                strategies[(int) (seed % strategies.length)],
                random.nextInt(4) > 0
                        ? Synchronization.DELTA
                        : random.nextBoolean() ? Synchronization.SNAPSHOT : Synchronization.FULL,
                INTERVAL_MILLIS,
                random.nextBoolean() ? 4_096 : 3,
                // A node that starts anew may remove a key that it does not see. Only the memory of that removes it
                // elsewhere.
                ownKeysOnly || random.nextBoolean() ? Long.MAX_VALUE : 500,
                ownKeysOnly || random.nextBoolean() ? 100_000 : 5);
        history = new WriteHistory(options.removalMillis() < Long.MAX_VALUE || options.maxRemovals() < KEYS);
        nodes = new ArrayList<>(IntStream.rangeClosed(1, 2 + random.nextInt(4))
                .mapToObj(i -> NodeId.of("n" + i))
                .toList());
        nodes.forEach(this::start);
        nodes.forEach(from -> nodes.forEach(to -> connect(from, to)));
    }

    /** Lets a map live through what a seed chooses. Says what is wrong afterwards, or nothing. */
    public static Optional<String> violation(long seed) {
        return violation(seed, false);
    }

    /** @param mayBeFull whether nodes now and then have no capacity for the writes of others, until the faults end */
    static Optional<String> violation(long seed, boolean mayBeFull) {
        SimulatedMaps maps = new SimulatedMaps(seed, mayBeFull);
        maps.runAtRandom();
        maps.mayBeFull = false;
        return maps.heal().stream().findFirst().map(finding -> "seed " + seed + ", " + maps.options + ": " + finding);
    }

    private List<String> findings() {
        List<String> findings = new ArrayList<>(violations);
        if (!findings.isEmpty()) {
            return findings;
        }
        findings.addAll(differences());
        findings.addAll(lostOrRisen());
        replicas.forEach((node, replica) -> findings.addAll(history.findings(node, replica)));
        replicas.forEach((node, replica) -> {
            if (replica.isIncomplete()) {
                findings.add(node + " still reports its copy as incomplete");
            }
            // One for its ended runs, and one for the present.
            if (sizeOf(replica.seen()) > 2 * (nodes.size() + removed.size())) {
                findings.add(node + " still tells apart " + replica.seen());
            }
            if (options.strategy() == MergeStrategy.LAST_WRITE_WINS) {
                replica.keys().stream()
                        .filter(key -> replica.get(key).get(0).time().millis() > millis + YEARS_MILLIS / 2)
                        .forEach(key -> findings.add(node + " has a value of " + key + " that wins for years"));
            }
            if (replica.removals() > 0) {
                findings.add(node + " still remembers " + replica.removals() + " removed keys, which all have seen");
            }
        });
        return findings;
    }

    private void start(NodeId node) {
        // Sometimes the clock that numbers runs was set back.
        runs += 1_000;
        long run = random.nextInt(8) == 0 ? 1_000_000 - runs : 1_000_000 + runs;
        clocks.put(node, (long) (random.nextInt(4) == 0 ? random.nextInt(20_000) : random.nextInt(500)));
        if (isAClockWrong && clocks.values().stream().allMatch(ahead -> ahead < YEARS_MILLIS)) {
            clocks.put(node, YEARS_MILLIS);
        }
        replicas.remove(node);
        history.started(node, replicas.values());
        // The others may count on what a node has told them before.
        reads.clear();
        MapReplica replica = new MapReplica(
                new Replica(node, run),
                options,
                () -> millis + clocks.get(node),
                new MapCapacity(value -> 0, Long.MAX_VALUE, () -> mayBeFull && fullness.nextInt(3) == 0));
        replica.setMembers(nodes);
        replicas.put(node, replica);
    }

    private void connect(NodeId from, NodeId to) {
        if (!from.equals(to) && lines.putIfAbsent(new Line(from, to), new ArrayDeque<>()) == null) {
            replicas.get(from).connected(to);
        }
    }

    private void cut(NodeId from, NodeId to) {
        if (lines.remove(new Line(from, to)) != null) {
            replicas.get(from).disconnected(to);
        }
    }

    private void runAtRandom() {
        for (int i = 0; i < STEPS; i++) {
            if (doMembersChange) {
                changeMembers();
            }
            NodeId node = nodes.get(random.nextInt(nodes.size()));
            NodeId other = nodes.get(random.nextInt(nodes.size()));
            int dice = random.nextInt(1_000);
            if (dice < 250) {
                write(node);
            } else if (dice < 253) {
                isolate(node);
            } else if (dice < 255) {
                cut(node, other);
            } else if (dice < 265) {
                connect(node, other);
            } else if (dice < 267) {
                restart(node);
            } else if (dice < 268) {
                restartAgainAndAgain(node);
            } else if (dice < 275) {
                lines.values().forEach(line -> {
                    if (random.nextInt(4) == 0) {
                        line.pollFirst();
                    }
                });
            } else if (dice < 400) {
                millis += random.nextInt(40);
                history.tick(replicas.values(), millis);
            } else if (dice < 420) {
                read(node);
            } else {
                send();
                deliver(random.nextInt(8));
            }
            checkReads();
        }
    }

    /** A node joins, leaves or hears of it. A node that comes back without its data is one that leaves and one that joins. */
    private void changeMembers() {
        int dice = changes.nextInt(1_000);
        if (dice < 3 && nodes.size() > 2) {
            NodeId node = nodes.get(changes.nextInt(nodes.size()));
            restart(node);
            nodes.remove(node);
            replicas.remove(node);
            removed.add(node);
        }
        if (dice < 4 && nodes.size() < 5) {
            NodeId node = NodeId.of("n" + (nodes.size() + removed.size() + 1));
            nodes.add(node);
            start(node);
            // It knows no other node yet, and is connected before the others know it.
            replicas.get(node).setMembers(List.of(node));
            nodes.forEach(other -> {
                connect(node, other);
                connect(other, node);
            });
        }
        if (dice < 100) {
            tellMembers(replicas.get(nodes.get(changes.nextInt(nodes.size()))));
        }
    }

    private void tellMembers(MapReplica replica) {
        replica.setMembers(nodes);
        replica.setFormer(removed);
    }

    private void write(NodeId node) {
        if (replicas.get(node).members().isEmpty()) {
            return; // It belongs to no cluster yet, and refuses writes.
        }
        int number = random.nextInt(KEYS);
        String key = ownKeysOnly ? node + "-" + number : "key-" + number;
        // Clocks of nodes differ.
        long wallMillis = millis + clocks.get(node);
        boolean isRemoval = random.nextInt(3) == 0;
        List<Version> before = replicas.get(node).get(key);
        WriteHistory.Write write = history.write(node, replicas.get(node), key, isRemoval, wallMillis);
        if (number % 4 == 0 && millis % 2 == 0) {
            // Some writes are awaited.
            replicas.get(node).flush();
        }
        // A removal may have no time, and a clock that is years ahead is not followed.
        if (!isRemoval && !isAClockWrong) {
            before.stream()
                    .filter(version -> version.time().compareTo(write.time()) >= 0)
                    .forEach(version -> violations.add(write + " is not later than " + version.dot()));
        }
        written.put(key, isRemoval ? Optional.empty() : Optional.of(write.id()));
        uncertain.remove(key);
    }

    /** Asks other nodes for a key, or for all. The reader must then know all that enough nodes had. */
    private void read(NodeId node) {
        MapReplica replica = replicas.get(node);
        boolean isOfAll = random.nextInt(3) == 0;
        String key = ownKeysOnly ? node + "-" + random.nextInt(KEYS) : "key-" + random.nextInt(KEYS);
        boolean isByQuorum = random.nextBoolean();
        int copies = isByQuorum ? nodes.size() / 2 + 1 : nodes.size();
        List<WriteHistory.Write> expected = new ArrayList<>();
        replicas.forEach((other, there) -> {
            List<WriteHistory.Write> known =
                    isByQuorum ? history.confirmed(other, there, copies) : history.presentAt(there);
            // A node says of the whole map only which writes it has without a gap. Of one key it sends all.
            known.removeIf(write -> isOfAll && !there.seen().contains(write.dot()));
            expected.addAll(known);
        });
        expected.removeIf(write -> !isOfAll && !write.key().equals(key));
        long question = replica.ask(isOfAll ? Optional.empty() : Optional.of(key));
        reads.add(new Read(node, question, key, copies, history.last(), expected));
        history.wronglyConfirmed(node, replica, copies, replicas.values())
                .forEach(write -> violations.add(node + " takes for confirmed by " + copies + " nodes: " + write));
    }

    private void checkReads() {
        reads.removeIf(read -> {
            MapReplica replica = replicas.get(read.node());
            if (replica.answered(read.question()).size() + 1 < read.copies()) {
                return false;
            }
            for (WriteHistory.Write write : read.expected()) {
                if (history.isLost(write, replica)) {
                    violations.add(read.node() + " reads " + read.copies() + " nodes and lacks " + write);
                }
            }
            if (read.copies() == nodes.size()) {
                history.risen(replica, read.key(), read.lastWrite())
                        .forEach(risen -> violations.add(read.node() + " reads all nodes and still has " + risen));
            }
            replica.endQuestion(read.question());
            return true;
        });
    }

    private void isolate(NodeId node) {
        nodes.forEach(other -> {
            cut(node, other);
            cut(other, node);
        });
    }

    /** For example because its configuration is wrong. It connects each time. */
    private void restartAgainAndAgain(NodeId node) {
        for (int i = random.nextInt(12); i > 0; i--) {
            restart(node);
            nodes.forEach(other -> {
                connect(node, other);
                connect(other, node);
            });
            write(node);
            send();
            deliver(random.nextInt(20));
            millis += INTERVAL_MILLIS;
            history.tick(replicas.values(), millis);
        }
    }

    /** The node forgets all; what it wrote may not have reached another. */
    private void restart(NodeId node) {
        isolate(node);
        start(node);
        written.keySet().stream().filter(key -> key.startsWith(node + "-")).forEach(uncertain::add);
    }

    private void send() {
        replicas.forEach((from, replica) -> replica.takeMessages().forEach(outgoing -> {
            Deque<MapMessage> line = lines.get(new Line(from, outgoing.to()));
            if (line != null) {
                line.addLast(outgoing.message());
            }
        }));
    }

    private boolean deliver(int most) {
        boolean any = false;
        for (Line line : List.copyOf(lines.keySet())) {
            Deque<MapMessage> underWay = lines.get(line);
            for (int i = 0; i < most && !underWay.isEmpty(); i++) {
                replicas.get(line.to()).receive(line.from(), underWay.pollFirst());
                any = true;
            }
        }
        return any;
    }

    /**
     * All nodes reach each other again, until nothing is wrong any more. Only then all that has ended is forgotten.
     *
     * @return what stays wrong
     */
    private List<String> heal() {
        clocks.replaceAll((node, ahead) -> ahead % YEARS_MILLIS);
        replicas.values().forEach(this::tellMembers);
        nodes.forEach(from -> nodes.forEach(to -> connect(from, to)));
        // The others learn from it that the earlier runs of a node have ended.
        replicas.forEach((node, replica) -> replica.put("last-" + node, new byte[4], millis));
        List<String> wrong = List.of();
        for (int i = 0; i < 6; i++) {
            pass(10);
            wrong = findings();
            if (wrong.isEmpty()) {
                return wrong;
            }
        }
        return wrong;
    }

    private void pass(int intervals) {
        for (int i = 0; i < intervals; i++) {
            millis += INTERVAL_MILLIS;
            history.tick(replicas.values(), millis);
            int rounds = 0;
            do {
                send();
                rounds++;
            } while (deliver(1_000) && rounds < MOST_ROUNDS);
            if (rounds == MOST_ROUNDS) {
                throw new IllegalStateException("the nodes do not stop sending");
            }
        }
    }

    /** Empty if all nodes have the same. */
    private List<String> differences() {
        List<String> differences = new ArrayList<>();
        MapReplica first = replicas.get(nodes.get(0));
        replicas.forEach((node, replica) -> {
            if (!describe(replica).equals(describe(first)) || replica.hash() != first.hash()) {
                differences.add(
                        node + " has " + describe(replica) + ", but " + nodes.get(0) + " has " + describe(first));
            }
        });
        return differences;
    }

    private static Map<String, List<Integer>> describe(MapReplica replica) {
        Map<String, List<Integer>> values = new TreeMap<>();
        replica.keys()
                .forEach(key -> values.put(
                        key, replica.get(key).stream().map(WriteHistory::idOf).toList()));
        return values;
    }

    /** Keys that are not as their only writer left them, unless that restarted since. */
    private List<String> lostOrRisen() {
        List<String> wrong = new ArrayList<>();
        if (ownKeysOnly) {
            replicas.forEach((node, replica) -> written.forEach((key, value) -> {
                List<Integer> there =
                        replica.get(key).stream().map(WriteHistory::idOf).toList();
                if (!uncertain.contains(key)
                        && !there.equals(value.map(List::of).orElse(List.of()))) {
                    wrong.add(node + " has " + key + "=" + there + " instead of " + value);
                }
            }));
        }
        return wrong;
    }
}
