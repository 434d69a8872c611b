package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.members.MemberReconciler;
import io.balsa.raft.internal.members.SettingNames;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.CounterWorkload;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.WorkloadContext;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * An operator only edits the list and restarts servers, under all faults and under load. Some rollouts are abandoned or rolled back. Once the faults
 * end, the members must be those of the last list.
 */
public final class SimulatedRollouts implements EditedLists.Followed {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int ROLLOUTS = 4;
    private static final int SPARES = 20;

    private final World world;
    private final Cluster cluster;
    private final Random random;
    /** By the name of a server. */
    private final Map<NodeId, List<NodeId>> lists = new HashMap<>();
    /** A leader may not have heard of the latest edit yet. */
    private final Map<NodeId, List<NodeId>> formerLists = new HashMap<>();

    private final Map<SimulatedNode, SimulatedTransport> barePorts = new HashMap<>();
    /** With a negative seed, the voters that leave restart with the new list too, and so are demoted. */
    private final boolean restartsLeaving;

    private long convergences;

    private SimulatedRollouts(long seed) {
        restartsLeaving = seed < 0;
        SimulationOptions options = SimulationOptions.builder()
                .stateMachine(CounterMachine::new)
                .nodes(seed % 2 == 1 ? 1 : 3)
                .build();
        world = new World(seed, new Trace(0, Optional.empty()));
        cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(SPARES));
        random = new Random(world.random("rollouts").nextLong());
    }

    /** Runs a seed. It counts one success if its faults have left a majority, so that the last rollout had to complete. */
    public static SimulationResult run(long seed) {
        SimulatedRollouts run = new SimulatedRollouts(seed);
        World world = run.world;
        try {
            run.play();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                run.cluster.ledger().committedEntries(),
                0,
                run.convergences,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play() {
        cluster.lists().follow(this);
        cluster.firstVoters().forEach(id -> lists.put(id, cluster.firstVoters()));
        cluster.nodes().forEach(SimulatedNode::start);
        world.demand(Duration.ofSeconds(30), cluster::isFounded, "the cluster does not bootstrap");
        Clients clients = new Clients(cluster, new CounterWorkload(new Context()));
        clients.begin();
        cluster.nemesis().begin(clients);
        List<NodeId> before = voters();
        for (int i = 0; i < ROLLOUTS; i++) {
            List<NodeId> list = i > 0 && random.nextInt(4) == 0 ? before : edited();
            before = voters();
            rollOut(list, random.nextInt(3) == 0 ? 1 + random.nextInt(list.size()) : list.size());
            pass(random.nextLong(20 * SECOND));
        }
        cluster.nemesis().calm();
        cluster.network().calm();
        cluster.network().mendAll();
        clients.stop();
        for (SimulatedNode node : List.copyOf(cluster.nodes())) {
            node.kill();
            node.resume();
            node.start();
        }
        pass(30 * SECOND);
        if (cluster.administrator().canMiss(Set.of())) {
            demandMembers(voters());
            demandMembers(edited());
            convergences++;
        }
    }

    private void demandMembers(List<NodeId> list) {
        rollOut(list, list.size());
        world.demand(
                Duration.ofSeconds(60),
                () -> voters().equals(list)
                        && cluster.ledger().configuration().allVoters().stream()
                                .noneMatch(id -> cluster.node(id).isRuined()),
                "the voters do not become " + list);
        List<NodeId> reached = cluster.ledger().configuration().voters();
        pass(10 * SECOND);
        if (!cluster.ledger().configuration().voters().equals(reached)) {
            throw world.fail("stability", "the voters change although the lists do not");
        }
    }

    private static NodeId nameOf(NodeId id) {
        return NodeId.of(id.name());
    }

    private List<NodeId> voters() {
        return cluster.ledger().configuration().allVoters().stream()
                .map(SimulatedRollouts::nameOf)
                .distinct()
                .sorted()
                .toList();
    }

    /** The voters with two more, with two fewer, or with one renamed. */
    private List<NodeId> edited() {
        List<NodeId> list = new ArrayList<>(voters());
        Collections.shuffle(list, random);
        int leaving = list.size() >= 3 && random.nextBoolean() ? 1 : list.size() >= 5 ? 2 : 0;
        list.subList(0, leaving).clear();
        for (int i = leaving; i < 2; i++) {
            list.add(cluster.install(Optional.empty()).id());
        }
        Collections.sort(list);
        list.forEach(name -> lists.putIfAbsent(name, list));
        return list;
    }

    /** Restarts some servers of a list with it. One whose data is lost or was removed gets an empty volume. */
    private void rollOut(List<NodeId> list, int servers) {
        List<NodeId> order = new ArrayList<>(list);
        Collections.shuffle(order, random);
        boolean isParallel = random.nextBoolean();
        if (isParallel) {
            order.sort(Comparator.comparing(name -> cluster.node(name).isDown()));
        }
        List<NodeId> restarted = new ArrayList<>(restartsLeaving ? voters() : List.of());
        restarted.removeAll(list);
        restarted.addAll(order.subList(0, servers));
        for (NodeId name : restarted) {
            formerLists.put(name, lists.put(name, list));
            SimulatedNode node = cluster.nodes().stream()
                    .filter(each -> nameOf(each.id()).equals(name))
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
            if (node.isRuined() || cluster.ledger().configuration().removed().contains(node.id())) {
                node.loseDisk();
                node = cluster.install(Optional.of(name));
            }
            node.kill();
            barePorts.put(node, new SimulatedTransport(cluster, node, () -> false));
            if (isParallel) {
                // New servers meet this port first.
                list.stream()
                        .filter(other -> !other.equals(name))
                        .map(cluster::node)
                        .forEach(SimulatedNode::start);
            }
            pass(random.nextLong(SECOND));
            closeBarePort(node);
            node.start();
            pass(random.nextLong(SECOND));
        }
    }

    private void closeBarePort(SimulatedNode node) {
        Optional.ofNullable(barePorts.remove(node)).ifPresent(SimulatedTransport::close);
    }

    private void pass(long nanos) {
        world.runUntil(world.nowNanos() + nanos);
    }

    @Override
    public Optional<SimulatedTransport> barePortOf(SimulatedNode node) {
        return Optional.ofNullable(barePorts.get(node));
    }

    @Override
    public Configuration listFor(SimulatedNode node) {
        return node.id().isOnNewDisk() || !lists.get(node.id()).contains(node.id())
                ? Configuration.EMPTY
                : Configuration.of(lists.get(node.id()));
    }

    @Override
    public BiConsumer<NodeId, byte[]> started(SimulatedNode node, SimulatedTransport transport) {
        closeBarePort(node);
        RaftService checked = request -> {
            check(
                    ((ClientRequest.ChangeMembership) request).change(),
                    node.status().orElseThrow().configuration());
            return node.submit(request);
        };
        MemberReconciler reconciler = new MemberReconciler(
                new MemberPolicy(true, true, SettingNames.JAVA, MemberCommands.TOOL, List.of()),
                lists.get(nameOf(node.id())),
                checked,
                transport,
                new SimulatedClock(world, 1, 0));
        repeat(node.process().orElseThrow(), () -> reconciler.tick(node.status().orElseThrow(), transport::broadcast));
        return reconciler::received;
    }

    private void repeat(Executor process, Runnable tick) {
        world.after(
                MemberReconciler.PERIOD_NANOS,
                () -> process.execute(() -> {
                    tick.run();
                    repeat(process, tick);
                }));
    }

    private void check(MembershipChange change, Configuration members) {
        if (change instanceof MembershipChange.Remove remove && members.isVoter(remove.id())) {
            NodeId name = nameOf(remove.id());
            long agreeing = members.voters().stream()
                    .map(SimulatedRollouts::nameOf)
                    .filter(voter -> !lists.get(voter).contains(name)
                            || !formerLists.getOrDefault(voter, List.of(name)).contains(name))
                    .count();
            if (agreeing <= (members.voters().size() - 1) / 2) {
                throw world.fail("membership", name + " is removed from " + members + " with the lists " + lists);
            }
        }
    }

    private final class Context implements WorkloadContext {
        @Override
        public long nowNanos() {
            return world.nowNanos();
        }

        @Override
        public SplittableRandom random(String component) {
            return world.random(component);
        }

        @Override
        public HistoryRecorder history(String model) {
            return new HistoryRecorder(world::nowNanos);
        }

        @Override
        public void require(boolean condition, String invariant, Supplier<String> detail) {
            if (!condition) {
                throw world.fail(invariant, detail.get());
            }
        }
    }
}
