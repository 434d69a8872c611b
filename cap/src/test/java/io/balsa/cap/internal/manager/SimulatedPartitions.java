package io.balsa.cap.internal.manager;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapKey;
import io.balsa.cap.CapMaps;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapNode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.cap.internal.options.CapValues;
import io.balsa.cap.internal.session.GuardedCalls;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Whole nodes in simulated time: manager, Raft and a map. A seed chooses the strategy, the detection, the merge, and which lines between the
 * nodes are cut when. After that comes a partition that stays, and then the heal.
 *
 * <p>Numbers are kept by Raft. In the map, each node has keys that only it writes, as it does for the instances that are registered with it, and
 * there are keys that all write.
 */
public final class SimulatedPartitions implements Clock {
    private static final long STEP_MILLIS = 20;
    private static final int STEPS_OF_A_LOOK = 5;
    private static final int STEPS_UNTIL_REPEATED = 25;
    private static final int CHAOS_SECONDS = 30;
    /** Twice as long as the slowest detection usually takes. */
    private static final int DETECTION_SECONDS = 20;

    private static final int ANSWER_SECONDS = 5;
    private static final int HEAL_SECONDS = 40;
    private static final int KEYS = 3;

    private final SplittableRandom random;
    private final CapOptions options;
    private final Map<NodeId, Node> nodes = new LinkedHashMap<>();
    private final Set<Line> cut = new HashSet<>();
    private final Deque<Runnable> underWay = new ArrayDeque<>();
    private final List<String> findings = new ArrayList<>();

    private final Set<Integer> acknowledged = new TreeSet<>();
    /** What the owner of a key wrote last. */
    private final Map<String, Written> written = new TreeMap<>();

    private int lastNumber;
    private long steps = 5_000;

    private record Line(NodeId from, NodeId to) {}

    private record Written(int count, Optional<Byte> value) {}

    private SimulatedPartitions(long seed) {
        random = new SplittableRandom(seed);
        options = options(seed);
        List<NodeId> ids = IntStream.rangeClosed(1, 3 + random.nextInt(3))
                .mapToObj(i -> NodeId.of("n" + i))
                .toList();
        ids.forEach(id -> nodes.put(id, new Node(id, ids)));
        nodes.values().forEach(Node::start);
        ids.forEach(from -> ids.forEach(to -> join(new Line(from, to))));
    }

    /** All combinations come within 27 seeds. */
    private static CapOptions options(long seed) {
        int choice = (int) (seed % 27);
        return CapOptions.read(Map.of(
                CapKey.STRATEGY.path(),
                        CapValues.nameOf(List.of(CapStrategy.values()).get(choice % 3)),
                CapKey.DETECTION_STRATEGY.path(),
                        CapValues.nameOf(List.of(DetectionStrategy.values()).get(choice / 3 % 3)),
                CapKey.DATA_MERGE_STRATEGY.path(),
                        CapValues.nameOf(List.of(MergeStrategy.values()).get(choice / 9)),
                // Slow requests are no part of this.
                CapKey.AUTO_DEGRADATION.path(), "false"));
    }

    /** Lets nodes live through what a seed chooses. Says what was wrong, or nothing. */
    public static Optional<String> violation(long seed) {
        SimulatedPartitions cluster = new SimulatedPartitions(seed);
        cluster.run();
        return cluster.findings.stream()
                .findFirst()
                .map(finding -> "seed " + seed + ", " + cluster.describe() + ": " + finding);
    }

    private String describe() {
        return nodes.size() + " nodes, " + options.strategy() + ", "
                + options.detection().strategy() + ", " + options.recovery().merge();
    }

    private void run() {
        pass(3, () -> false);
        pass(CHAOS_SECONDS, () -> {
            disturb();
            askAny();
            return !findings.isEmpty();
        });
        if (findings.isEmpty()) {
            Set<NodeId> aside = partition(random.nextInt(3) == 0);
            pass(DETECTION_SECONDS, () -> false);
            checkPartition(aside);
        }
        if (findings.isEmpty()) {
            heal();
            checkHealed();
        }
    }

    // ---- time and the network --------------------------------------------------------------------------------------

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(steps * STEP_MILLIS);
    }

    /** Lets time pass until a condition holds. False if it does not in time. */
    private boolean pass(int seconds, BooleanSupplier isOver) {
        for (long end = steps + TimeUnit.SECONDS.toMillis(seconds) / STEP_MILLIS; steps < end; steps++) {
            if (isOver.getAsBoolean()) {
                return true;
            }
            // What these cause arrives in the next step.
            for (int i = underWay.size(); i > 0; i--) {
                underWay.remove().run();
            }
            nodes.values().forEach(Node::step);
        }
        return false;
    }

    private void send(NodeId from, NodeId to, Consumer<Node> delivery) {
        Line line = new Line(from, to);
        if (!cut.contains(line)) {
            underWay.add(() -> {
                if (!cut.contains(line)) {
                    delivery.accept(nodes.get(to));
                }
            });
        }
    }

    private void cut(Line line) {
        if (!line.from().equals(line.to()) && cut.add(line)) {
            nodes.get(line.from()).map.disconnected(line.to());
        }
    }

    private void join(Line line) {
        cut.remove(line);
        if (!line.from().equals(line.to())) {
            nodes.get(line.from()).map.connected(line.to());
        }
    }

    private void disturb() {
        int dice = random.nextInt(1_000);
        if (dice < 4) {
            cut(new Line(any().id, any().id));
        } else if (dice < 6) {
            partition(false);
        } else if (dice < 10) {
            heal();
        }
    }

    private Node any() {
        return new ArrayList<>(nodes.values()).get(random.nextInt(nodes.size()));
    }

    /**
     * Cuts some nodes off from the others, at most half of them, and joins the lines within each part.
     *
     * @param isOneWay whether they still hear the others
     * @return those nodes
     */
    private Set<NodeId> partition(boolean isOneWay) {
        heal();
        Set<NodeId> aside = new TreeSet<>();
        for (int i = 1 + random.nextInt(nodes.size() / 2); i > 0; i--) {
            aside.add(any().id);
        }
        for (NodeId from : nodes.keySet()) {
            for (NodeId to : nodes.keySet()) {
                if (aside.contains(from) != aside.contains(to) && !(isOneWay && aside.contains(to))) {
                    cut(new Line(from, to));
                }
            }
        }
        return aside;
    }

    private void heal() {
        List.copyOf(cut).forEach(this::join);
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    private void askAny() {
        Node node = any();
        var unused =
                switch (random.nextInt(20)) {
                    case 0 -> node.writeNumber();
                    case 1 -> node.readNumbers();
                    case 2, 3 -> node.writeKey();
                    default -> null;
                };
    }

    private void find(String finding) {
        findings.add(finding);
    }

    // ---- what must hold --------------------------------------------------------------------------------------------

    private void checkPartition(Set<NodeId> aside) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        for (Node node : nodes.values()) {
            int reachable = aside.contains(node.id) ? aside.size() : nodes.size() - aside.size();
            boolean isServed = 2 * reachable > nodes.size() && options.strategy() != CapStrategy.CA;
            if (node.calls().stream().anyMatch(call -> !call.isDone())) {
                find(node.id + " still keeps a request waiting that came before the partition");
            }
            for (CompletableFuture<?> call : List.of(node.writeNumber(), node.readNumbers())) {
                if (isServed) {
                    awaited.add(call);
                } else if (!call.isCompletedExceptionally()) {
                    find(node.id + " does not refuse a strong request, but reaches only " + reachable + " nodes");
                }
            }
            boolean isTaken = !node.writeKey().isCompletedExceptionally();
            if (isTaken != (options.strategy() != CapStrategy.CA)) {
                find(node.id + (isTaken ? " takes" : " refuses") + " a write of the map in a partition");
            }
        }
        if (!pass(ANSWER_SECONDS, () -> awaited.stream().allMatch(CompletableFuture::isDone))
                || awaited.stream().anyMatch(CompletableFuture::isCompletedExceptionally)) {
            find("the part with a quorum does not serve strong requests");
        }
    }

    private void checkHealed() {
        if (!pass(HEAL_SECONDS, () -> nodes.values().stream().allMatch(Node::isNormal))) {
            find("not all nodes have recovered: "
                    + nodes.values().stream().map(Node::state).toList());
        }
        List<CompletableFuture<?>> writes = new ArrayList<>();
        nodes.values().forEach(node -> writes.add(node.writeNumber()));
        pass(ANSWER_SECONDS, () -> false);
        if (!writes.stream().allMatch(write -> write.isDone() && !write.isCompletedExceptionally())) {
            find("not all nodes take writes after the heal");
        }
        Node first = nodes.values().iterator().next();
        for (Node node : nodes.values()) {
            if (!node.raft.numbers().containsAll(acknowledged)) {
                find(node.id + " has lost numbers that were acknowledged");
            }
            if (!node.entries().equals(first.entries())) {
                find(node.id + " has " + node.entries() + ", but " + first.id + " has " + first.entries());
            }
            checkOwn(node, written, "at the end");
        }
    }

    /** No key is lost that its owner has set, and none is there that it has removed. */
    private void checkOwn(Node node, Map<String, Written> expected, String when) {
        expected.forEach((key, last) -> {
            List<Byte> there = node.entries().getOrDefault(key, List.of());
            if (last.equals(written.get(key))
                    && !there.equals(last.value().map(List::of).orElse(List.of()))) {
                find(node.id + " has " + key + "=" + there + " instead of " + last.value() + " " + when);
            }
        });
    }

    /** One node, and its clients. */
    private final class Node implements CapNode {
        private final NodeId id;
        private final List<NodeId> members;
        private final SimulatedRaft raft;
        private final MapReplica map;
        private final List<CompletableFuture<?>> calls = new ArrayList<>();
        private final Map<Long, Runnable> repeated = new HashMap<>();
        private ModeDriver manager;
        private GuardedCalls guard;
        private long lastRepeated;

        /** What the owners had written when the recovery began. */
        private Map<String, Written> writtenBefore = Map.of();

        private long question;
        private long askedStep;
        private long ownWrite;
        private CompletableFuture<?> caughtUp = new CompletableFuture<>();

        Node(NodeId id, List<NodeId> members) {
            this.id = id;
            this.members = members;
            raft = new SimulatedRaft(
                    id,
                    members,
                    random.nextLong(),
                    (Message message) -> SimulatedPartitions.this.send(
                            id, message.to(), receiver -> receiver.raft.receive(message)));
            map = new MapReplica(new Replica(id, 1), CapMaps.optionsOf(options));
            map.setMembers(members);
        }

        void start() {
            manager = ModeDriver.withoutThread(options, this, SimulatedPartitions.this);
            guard = new GuardedCalls(CapManagerAccess.over(manager), SimulatedPartitions.this::nanoTime);
            manager.addListener(event -> {
                if (event.isNewMode() && event.now().cause() == CapCause.AGREED) {
                    checkOwn(this, writtenBefore, "after its recovery");
                }
            });
        }

        void step() {
            raft.tick(STEP_MILLIS);
            map.tick(steps * STEP_MILLIS);
            map.takeMessages()
                    .forEach(outgoing -> SimulatedPartitions.this.send(
                            id, outgoing.to(), receiver -> receiver.map.receive(id, outgoing.message())));
            if (steps % STEPS_OF_A_LOOK == 0) {
                manager.look();
            }
            if (steps % STEPS_UNTIL_REPEATED == 0) {
                List.copyOf(repeated.values()).forEach(Runnable::run);
            }
        }

        boolean isNormal() {
            return manager.state().mode() == CapMode.NORMAL
                    && manager.state().unreachable().isEmpty();
        }

        String state() {
            return id + " " + manager.state().mode() + " without "
                    + manager.state().unreachable();
        }

        List<CompletableFuture<?>> calls() {
            return calls;
        }

        Map<String, List<Byte>> entries() {
            Map<String, List<Byte>> entries = new TreeMap<>();
            map.keys()
                    .forEach(key -> entries.put(
                            key,
                            map.get(key).stream()
                                    .map(version -> version.value()[0])
                                    .toList()));
            return entries;
        }

        // ---- its clients

        CompletableFuture<?> writeNumber() {
            int number = ++lastNumber;
            return strong(true, (leader, done) -> leader.write(number, done), numbers -> acknowledged.add(number));
        }

        CompletableFuture<?> readNumbers() {
            Set<Integer> before = Set.copyOf(acknowledged);
            boolean isLinearizable = ConsistencyLevel.STRONG.readConsistency() == ReadConsistency.LINEARIZABLE;
            Request read =
                    isLinearizable ? SimulatedRaft::read : (leader, done) -> done.accept(Set.copyOf(raft.numbers()));
            return strong(false, read, numbers -> {
                if (!numbers.containsAll(before)) {
                    find(id + " answers a strong read without a number that was acknowledged before");
                }
            });
        }

        private CompletableFuture<?> strong(boolean isWrite, Request request, Consumer<Set<Integer>> check) {
            CompletableFuture<Set<Integer>> call =
                    guard.call(ConsistencyLevel.STRONG, isWrite, () -> sendToLeader(request));
            calls.add(call);
            CompletableFuture<?> unused = call.thenAccept(check);
            return call;
        }

        /** As a session does: again and again until there is an answer. */
        private CompletableFuture<Set<Integer>> sendToLeader(Request request) {
            CompletableFuture<Set<Integer>> answer = new CompletableFuture<>();
            long key = ++lastRepeated;
            Runnable attempt = () -> raft.leader().ifPresent(leader -> {
                Consumer<Node> ask = there -> request.send(
                        there.raft,
                        numbers -> there.reply(id, () -> {
                            repeated.remove(key);
                            answer.complete(numbers);
                        }));
                if (leader.equals(id)) {
                    ask.accept(this);
                } else {
                    SimulatedPartitions.this.send(id, leader, ask);
                }
            });
            repeated.put(key, attempt);
            attempt.run();
            return answer;
        }

        private void reply(NodeId to, Runnable answer) {
            if (to.equals(id)) {
                answer.run();
            } else {
                SimulatedPartitions.this.send(id, to, receiver -> answer.run());
            }
        }

        /** Sets or removes a key, its own or one of all. */
        CompletableFuture<?> writeKey() {
            boolean isOwn = random.nextBoolean();
            String key = (isOwn ? id + "-" : "all-") + random.nextInt(KEYS);
            Optional<Byte> value = random.nextInt(3) == 0 ? Optional.empty() : Optional.of((byte) random.nextInt(100));
            CompletableFuture<?> call = guard.call(ConsistencyLevel.EVENTUAL, true, () -> {
                // The clocks of the nodes differ.
                long wallMillis = steps * STEP_MILLIS + 700L * members.indexOf(id);
                if (value.isPresent()) {
                    map.put(key, new byte[] {value.get()}, wallMillis);
                } else {
                    map.remove(key, wallMillis);
                }
                if (isOwn) {
                    written.merge(key, new Written(1, value), (last, next) -> new Written(last.count() + 1, value));
                }
                return CompletableFuture.completedFuture(null);
            });
            if (call.isCompletedExceptionally() && options.strategy() != CapStrategy.CA) {
                find(id + " refuses a write of the map");
            }
            return call;
        }

        // ---- for its manager

        @Override
        public NodeId id() {
            return id;
        }

        @Override
        public Collection<NodeId> members() {
            return members;
        }

        @Override
        public void send(NodeId member, byte[] message) {
            SimulatedPartitions.this.send(id, member, receiver -> receiver.manager.receive(id, message));
        }

        @Override
        public boolean isConnected(NodeId member) {
            return !cut.contains(new Line(id, member));
        }

        @Override
        public void catchUpWithLog() {
            caughtUp = sendToLeader(SimulatedRaft::read);
        }

        @Override
        public boolean isLogCaughtUp() {
            return caughtUp.isDone();
        }

        @Override
        public void synchronizeMaps() {
            writtenBefore = new TreeMap<>(written);
            ownWrite = map.lastWrite();
            ask();
        }

        private void ask() {
            map.endQuestion(question);
            question = map.ask(Optional.empty());
            askedStep = steps;
        }

        /** As {@link io.balsa.cap.internal.gossip.MapRecovery} does it. */
        @Override
        public boolean areMapsEqual() {
            boolean isDone = map.answered(question).size() == members.size() - 1
                    && map.missing(ownWrite).isEmpty();
            if (!isDone && steps - askedStep > 100) {
                ask();
            }
            return isDone;
        }
    }

    private interface Request {
        void send(SimulatedRaft leader, Consumer<Set<Integer>> done);
    }
}
