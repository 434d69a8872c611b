package io.balsa.simulation;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeStatus;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.internal.cluster.Clients;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.FaultPlan;
import io.balsa.simulation.internal.cluster.SimulatedNode;
import io.balsa.simulation.internal.cluster.StoredMachine;
import io.balsa.simulation.internal.scenarios.Bank;
import io.balsa.simulation.internal.scenarios.FaultyPaths;
import io.balsa.simulation.internal.scenarios.GatedCluster;
import io.balsa.simulation.internal.scenarios.Generations;
import io.balsa.simulation.internal.scenarios.LostData;
import io.balsa.simulation.internal.scenarios.StrandedChange;
import io.balsa.simulation.internal.scenarios.TricklingCluster;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.SimulatorExports;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.CoordinationStateMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs one seed. First it injects the faults of the {@link FaultPlan}, and checks that nothing is lost or wrong. Then
 * it repairs a random majority, which must serve its clients again. In the end all servers must agree.
 *
 * <p>Everything runs on the calling thread. Nothing remains after the run.
 */
public final class Simulator {
    static {
        SimulatorExports.request();
    }

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long LOOK_EVERY_NANOS = 100 * NANOS_PER_MILLI;
    /** After this time without faults, no earlier message is in flight any more. */
    private static final long LAST_REPLAYS_NANOS = 5_000 * NANOS_PER_MILLI;

    /** In one of so many seeds, the servers take a snapshot on close, as groups do and coordination nodes do not. */
    private static final int SEEDS_PER_CLOSES = 4;

    private static final int SEEDS_PER_BANK = 8;
    private static final long STABLE_NANOS = 2_000 * NANOS_PER_MILLI;
    private static final long BUSY_NANOS = 10_000 * NANOS_PER_MILLI;

    private final long seed;
    private final SimulationOptions options;
    private final World world;
    private final Cluster cluster;
    private final Map<String, HistoryRecorder> histories = new TreeMap<>();
    private final Workload workload;
    private final Clients clients;

    private Simulator(long seed, SimulationOptions options, Trace trace) {
        this.seed = seed;
        this.options = options;
        this.world = new World(seed, trace);
        FaultPlan plan = FaultPlan.draw(world.random("plan"), options);
        this.cluster = new Cluster(world, options, plan);
        this.workload = options.workload().apply(new Context());
        this.clients = new Clients(cluster, workload);
        cluster.ledger().onFirstApplied(workload::applied);
        if (trace.isReadable()) {
            plan.describe(seed, options.chaos()).forEach(line -> trace.line(0, "--", line));
        }
    }

    /** Runs a seed. Every failure is in the result. */
    public static SimulationResult run(long seed, SimulationOptions options) {
        return run(seed, options, Optional.empty());
    }

    /**
     * Runs a seed and reports each line of its trace.
     *
     * @param lines gets each line when its event happens
     */
    public static SimulationResult run(long seed, SimulationOptions options, Consumer<String> lines) {
        return run(seed, options, Optional.of(lines));
    }

    /**
     * Runs a seed twice, as {@link SeedSeries} does. Only the first run reports its trace.
     *
     * @param lines gets each line of the first run when its event happens
     */
    public static SimulationResult replay(long seed, SimulationOptions options, Consumer<String> lines) {
        return run(seed, options, lines).comparedWith(run(seed, options));
    }

    private static SimulationResult run(long seed, SimulationOptions options, Optional<Consumer<String>> lines) {
        Trace trace = new Trace(options.tailLines(), lines);
        Simulator simulator = new Simulator(seed, options, trace);
        simulator.runToItsEnd();
        return simulator.result(trace);
    }

    private void runToItsEnd() {
        try {
            play();
        } catch (InvariantBroken broken) {
            // The world keeps the violation, and the result gets it from there.
            world.trace().mix(broken.violation().atNanos());
        } catch (Throwable failure) {
            InvariantBroken broken = world.fail("halt", "the simulation itself fails: " + failure, failure);
            world.trace().mix(broken.violation().atNanos());
        }
    }

    private void play() {
        if (Math.floorMod(seed, SEEDS_PER_CLOSES) == 2) {
            cluster.nemesis().allowCloses();
        }
        cluster.nodes().forEach(SimulatedNode::start);
        clients.begin();
        cluster.nemesis().begin(clients);
        cluster.administrator().begin();
        world.runUntil(options.chaos().toNanos());
        if (cluster.nemesis().directories().isMajorityWiped()) {
            watchWhatIsLost();
            workload.finish();
            return;
        }
        demandFounding();
        List<SimulatedNode> majority = healMajority();
        demandProgress(majority, "liveness");
        healAll();
        demandAgreement();
        if (cluster.plan().staysLong()) {
            demandStability();
        }
        workload.finish();
        if (cluster.plan().kinds().contains(Fault.RESTORED_CLUSTER)
                && options.stateMachine().get() instanceof CoordinationStateMachine) {
            clients.end();
            new Generations(cluster).play();
        }
        if (options.stateMachine().get() instanceof CoordinationStateMachine
                && world.random("bank").nextInt(SEEDS_PER_BANK) == 0) {
            clients.end();
            cluster.nodes().forEach(SimulatedNode::kill);
            new Bank(world).play();
        }
        if (options.stateMachine().get() instanceof CoordinationStateMachine) {
            playIfDrawn(Fault.STRANDED_CHANGE, () -> StrandedChange.playSeveral(world, options.progressBound()));
            playIfDrawn(Fault.FULL_STATE, () -> new GatedCluster(world, options.progressBound()).fillState());
            playIfDrawn(Fault.OLDER_VERSION, () -> new GatedCluster(world, options.progressBound()).mixVersions());
            playIfDrawn(Fault.LOST_DATA, () -> new LostData(world, options.progressBound()).play());
            playIfDrawn(Fault.BLACK_HOLE, () -> new FaultyPaths(world, options.progressBound()).dropConnections());
            playIfDrawn(Fault.SLOW_LINK, () -> new FaultyPaths(world, options.progressBound()).transferSlowly());
            playIfDrawn(Fault.TRICKLE, () -> new TricklingCluster(world, options.progressBound()).play());
        }
    }

    /** Plays a scenario that has clusters of its own. */
    private void playIfDrawn(Fault fault, Runnable scenario) {
        if (cluster.plan().kinds().contains(fault)) {
            world.clear();
            world.enter(fault.spelling());
            note("new servers begin, for " + fault.spelling());
            cluster.nemesis().struck(fault);
            scenario.run();
        }
    }

    /**
     * Runs a while after most disks were wiped. Nothing separates the wiped servers now, but they must not found a new
     * group.
     */
    private void watchWhatIsLost() {
        leaveInPeace();
        world.runUntil(world.nowNanos() + LAST_REPLAYS_NANOS);
    }

    private void leaveInPeace() {
        cluster.nemesis().calm();
        cluster.network().calm();
        cluster.network().mendAll();
        clients.heal();
        cluster.nodes().forEach(this::revive);
    }

    /**
     * Checks that the group begins. It does so once all founders have met, and faults may have prevented that so far.
     */
    private void demandFounding() {
        if (cluster.isFounded()) {
            return;
        }
        leaveInPeace();
        long deadline = world.nowNanos() + options.progressBound().toNanos();
        while (!cluster.isFounded()) {
            if (world.nowNanos() >= deadline) {
                throw world.fail(
                        "liveness",
                        "there are no more faults, but the founders have not founded their group within "
                                + options.progressBound().toSeconds() + " s");
            }
            world.runUntil(world.nowNanos() + LOOK_EVERY_NANOS);
        }
    }

    /**
     * Repairs the connections of a majority and of all clients. All other servers are disconnected, or stay down if
     * they are.
     */
    private List<SimulatedNode> healMajority() {
        cluster.nemesis().calm();
        cluster.network().calm();
        cluster.network().mendAll();
        clients.heal();
        List<SimulatedNode> majority = drawMajority();
        SplittableRandom random = world.random("the others");
        int ways = random.nextInt(4);
        for (SimulatedNode node : cluster.nodes()) {
            if (majority.contains(node)) {
                revive(node);
            } else if (!cluster.ledger().configuration().removed().contains(node.id())) {
                if (cluster.plan().kinds().contains(Fault.LEADER_TRANSFER) && random.nextInt(3) == 0) {
                    cluster.nemesis().transferLeadership(Optional.of(node.id()));
                }
                cutOff(node, majority, ways);
            }
        }
        note("the faults end for " + majority);
        return majority;
    }

    /** @param ways 0: the other servers still hear this one; 1: this one still hears the others; otherwise neither */
    private void cutOff(SimulatedNode node, List<SimulatedNode> majority, int ways) {
        for (SimulatedNode other : majority) {
            if (ways != 0) {
                cluster.network().cut(node.index(), other.index());
            }
            if (ways != 1) {
                cluster.network().cut(other.index(), node.index());
            }
        }
    }

    /** Servers that are a majority of every configuration that may be in effect. */
    private List<SimulatedNode> drawMajority() {
        List<SimulatedNode> sound = new ArrayList<>(cluster.nodes());
        sound.removeIf(SimulatedNode::isRuined);
        Collections.shuffle(sound, new Random(world.random("majority").nextLong()));
        return cluster.administrator().firstMajority(sound);
    }

    private void revive(SimulatedNode node) {
        if (node.disk().isFailing() || node.isClosing()) {
            node.kill();
        }
        node.resume();
        node.start();
    }

    private void demandProgress(List<SimulatedNode> majority, String invariant) {
        long before = workload.succeeded();
        long deadline = world.nowNanos() + options.progressBound().toNanos();
        while (workload.succeeded() <= before) {
            if (world.nowNanos() >= deadline) {
                throw world.fail(
                        invariant,
                        majority + " have no more faults, but serve no client within "
                                + options.progressBound().toSeconds() + " s");
            }
            world.runUntil(world.nowNanos() + LOOK_EVERY_NANOS);
        }
    }

    private void healAll() {
        cluster.network().mendAll();
        cluster.nodes().forEach(this::revive);
        clients.stop();
        note("the faults end for all");
    }

    /** Checks that all servers that can run have applied the same entries, and have the same state. */
    private void demandAgreement() {
        long deadline = world.nowNanos() + options.progressBound().toNanos();
        while (!agree()) {
            if (world.nowNanos() >= deadline) {
                throw world.fail(
                        "convergence",
                        "after " + options.progressBound().toSeconds() + " s without faults: "
                                + cluster.nodes().stream()
                                        .map(SimulatedNode::status)
                                        .toList());
            }
            world.runUntil(world.nowNanos() + LOOK_EVERY_NANOS);
        }
        for (SimulatedNode node : cluster.nodes()) {
            node.machine()
                    .filter(machine -> !(machine instanceof StoredMachine))
                    .ifPresent(machine -> cluster.ledger()
                            .compareState(node, node.status().orElseThrow().lastApplied(), machine));
        }
    }

    /** Checks that without faults no server campaigns against the leader, not even a removed one. */
    private void demandStability() {
        world.runUntil(Math.max(world.nowNanos(), options.chaos().toNanos() + LAST_REPLAYS_NANOS));
        demandAgreement();
        if (!cluster.administrator().isIdle()) {
            return;
        }
        int terms = cluster.ledger().terms();
        world.runUntil(world.nowNanos() + STABLE_NANOS);
        if (cluster.ledger().terms() != terms) {
            throw world.fail("stability", "the leadership changes although there are no faults");
        }
        if (cluster.plan().kinds().contains(Fault.BUSY_MACHINES)) {
            cluster.nemesis().occupyMachinesTolerably(BUSY_NANOS);
            world.runUntil(world.nowNanos() + BUSY_NANOS);
            if (cluster.ledger().terms() != terms) {
                throw world.fail("stability", "the leadership changes only because all machines are busy");
            }
        }
    }

    private boolean agree() {
        Configuration configuration = cluster.ledger().configuration();
        long applied = -1;
        for (NodeId member : configuration.members()) {
            SimulatedNode node = cluster.node(member);
            if (node.isRuined()) {
                continue;
            }
            Optional<NodeStatus> status = node.status();
            if (status.isEmpty()
                    || configuration.isJoint()
                    || !status.get().configuration().equals(configuration)) {
                return false;
            }
            long lastApplied = status.get().lastApplied();
            if (lastApplied != status.get().lastIndex() || (applied >= 0 && applied != lastApplied)) {
                return false;
            }
            applied = lastApplied;
        }
        return true;
    }

    private void note(String what) {
        world.trace().event(world.nowNanos(), 62, what.hashCode());
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), "--", what);
        }
    }

    private SimulationResult result(Trace trace) {
        return new SimulationResult(
                seed,
                world.violation(),
                trace.hash(),
                world.nowNanos(),
                world.executed(),
                cluster.ledger().committedEntries(),
                cluster.ledger().terms(),
                workload.succeeded(),
                cluster.nemesis().injected(),
                recorded(),
                trace.tail());
    }

    private Map<String, History> recorded() {
        Map<String, History> recorded = new TreeMap<>();
        histories.forEach((model, recorder) -> recorded.put(model, recorder.history()));
        return recorded;
    }

    private final class Context implements WorkloadContext {
        @Override
        public long nowNanos() {
            return world.nowNanos();
        }

        @Override
        public SplittableRandom random(String component) {
            return world.random("workload " + component);
        }

        @Override
        public HistoryRecorder history(String model) {
            return histories.computeIfAbsent(model, name -> new HistoryRecorder(world::nowNanos));
        }

        @Override
        public void require(boolean condition, String invariant, Supplier<String> detail) {
            if (!condition) {
                throw world.fail(invariant, detail.get());
            }
        }
    }
}
