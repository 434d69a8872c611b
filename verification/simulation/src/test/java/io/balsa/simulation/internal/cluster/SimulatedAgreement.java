package io.balsa.simulation.internal.cluster;

import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Workload;
import io.balsa.simulation.internal.cluster.JournalLayer.Build;
import io.balsa.simulation.internal.cluster.JournalLayer.Result;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Simulates the undos, receipts, seals and repairs of a group with a typed state. Clients send commands that succeed,
 * are rejected, or change the state and throw. Amid the faults, an operator restarts members: in every fourth seed with
 * the same build, and otherwise with any. {@link AgreementChecks} has the invariants.
 */
public final class SimulatedAgreement {
    /** Without membership changes, since a sole member that differs halts. */
    private static final Set<Fault> FAULTS = EnumSet.of(
            Fault.LOSS,
            Fault.REPLAY,
            Fault.PARTITION,
            Fault.ONE_WAY_CUT,
            Fault.CLOG,
            Fault.KILL,
            Fault.POWER_LOSS,
            Fault.POWER_LOSS_WHILE_WRITING,
            Fault.RESTART_OF_ALL,
            Fault.PAUSE,
            Fault.SUSPENSION,
            Fault.DRIFT,
            Fault.DISK_STALL,
            Fault.DISK_FULL,
            Fault.LEADER_TRANSFER,
            Fault.STRANDED_LEADER,
            Fault.SHORT_REIGN,
            Fault.CLIENT_KILL);

    private static final List<Build> BUILDS = List.of(Build.values());
    private static final long MILLI = 1_000_000;
    private static final long CHAOS_NANOS = 20_000 * MILLI;
    private static final long CALL_TIMEOUT_NANOS = 2_000 * MILLI;
    private static final long CLOSE_TIMEOUT_NANOS = 1_000 * MILLI;
    private static final long LOOK_NANOS = 100 * MILLI;

    /** Longer than a call, and than the pause between two seals. */
    private static final long IDLE_NANOS = 3_000 * MILLI;

    /** Longer than the longest rest between two repairs. */
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final long seed;
    private final boolean hasOneBuild;
    private final World world;
    private final Cluster cluster;
    private final AgreementChecks checks;
    private final SplittableRandom random;
    private final Map<Integer, Build> deployed = new HashMap<>();
    private boolean areClientsIdle;
    private int waysOut;

    /** @param faults the kinds from which the seed draws its mix; all that suit if there are none */
    public SimulatedAgreement(long seed, Set<Fault> faults) {
        this(seed, faults, Optional.empty());
    }

    /** @param lines gets each line of the trace */
    SimulatedAgreement(long seed, Set<Fault> faults, Optional<Consumer<String>> lines) {
        this.seed = seed;
        this.hasOneBuild = seed % 4 == 0;
        this.world = new World(seed, new Trace(0, lines));
        this.checks = new AgreementChecks(world, hasOneBuild);
        this.random = world.random("operator");
        Map<Long, Journal> journals = new HashMap<>();
        SimulationOptions options = SimulationOptions.builder()
                .stateMachine(() -> new AgreeingMember(
                        journals, checks, server -> deployed.getOrDefault(server.index(), Build.FIRST)))
                .faults(faults.isEmpty() ? FAULTS : faults)
                .nodes(random.nextInt(5) == 0 ? 5 : 3)
                .build();
        this.cluster = new Cluster(world, options, FaultPlan.draw(world.random("plan"), options));
    }

    /** Runs the seed. Call it once. */
    public SimulationResult run() {
        try {
            play();
        } catch (RuntimeException | Error failure) {
            // The world keeps the first violation.
            InvariantBroken unused = world.fail("halt", "the simulation itself fails: " + failure, failure);
        }
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                cluster.ledger().committedEntries(),
                cluster.ledger().terms(),
                checks.acknowledgedCommands(),
                cluster.nemesis().injected(),
                Map.of(),
                List.of());
    }

    long repairs() {
        return checks.repairs();
    }

    /** How often all members differed after the faults, and one was started with the former build. */
    int waysOut() {
        return waysOut;
    }

    private void play() {
        Clients clients = new Clients(cluster, new Callers());
        cluster.nodes().forEach(SimulatedNode::start);
        clients.begin();
        cluster.nemesis().begin(clients);
        deployLater();
        world.runUntil(CHAOS_NANOS);

        heal();
        clients.heal();
        if (seed % 4 == 2) {
            crashAndDeploy();
        }
        demandAgreement();

        // The group must also work again, once all members have the same build.
        Build last = anyBuild();
        cluster.nodes().forEach(server -> restart(server, last));
        demandAgreement();
        long before = checks.acknowledgedCommands();
        areClientsIdle = false;
        await(() -> checks.acknowledgedCommands() > before + 10, "the group serves no client");
        demandAgreement();
    }

    /** Often leaves all members differing. The other deploys seldom do that for good, since the next one follows. */
    private void crashAndDeploy() {
        long before = checks.acknowledgedCommands();
        world.run(world.nowNanos() + IDLE_NANOS, () -> checks.acknowledgedCommands() > before + 40);
        Build build = checks.formerBuild() == Build.STRICTER_RULE ? Build.FIXED_BUG : Build.STRICTER_RULE;
        cluster.nodes().forEach(server -> restart(server, build));
    }

    private Build anyBuild() {
        return hasOneBuild ? Build.FIRST : BUILDS.get(random.nextInt(BUILDS.size()));
    }

    private void deployLater() {
        world.after(random.nextLong(500 * MILLI, 6_000 * MILLI), () -> {
            if (!cluster.nemesis().isCalm()) {
                deploy();
                deployLater();
            }
        });
    }

    /** Gives a build to one member, or to all: at once, as after a crash, or in a rollout that ignores readiness. */
    private void deploy() {
        Build build = anyBuild();
        List<SimulatedNode> servers = cluster.nodes();
        int way = random.nextInt(4);
        if (way == 0) {
            servers.forEach(server -> restart(server, build));
            return;
        }
        long delayNanos = 0;
        for (SimulatedNode server : way == 1 ? servers : List.of(servers.get(random.nextInt(servers.size())))) {
            world.after(delayNanos, () -> closeAndRestart(server, build));
            delayNanos += random.nextLong(1_500 * MILLI);
        }
    }

    private void closeAndRestart(SimulatedNode server, Build build) {
        if (cluster.nemesis().isCalm()) {
            return;
        }
        deployed.put(server.index(), build);
        AgreeingMember.on(server).ifPresent(member -> {
            Runnable restart = () -> {
                if (AgreeingMember.on(server).equals(Optional.of(member))) {
                    restart(server, build);
                }
            };
            world.after(CLOSE_TIMEOUT_NANOS, restart);
            CompletableFuture<?> unused = member.finish().thenRun(() -> world.after(MILLI, restart));
        });
    }

    private void restart(SimulatedNode server, Build build) {
        cluster.nemesis().note(server + " gets the build " + build);
        deployed.put(server.index(), build);
        server.kill();
        server.start();
    }

    private void heal() {
        cluster.nemesis().calm();
        cluster.network().calm();
        cluster.network().mendAll();
        for (SimulatedNode server : cluster.nodes()) {
            if (server.disk().isFailing()) {
                server.kill();
            }
            server.resume();
            server.start();
        }
        cluster.nemesis().note("the faults end");
    }

    /** Without commands, all members must come to serve the same state, and the log must then stand still. */
    private void demandAgreement() {
        areClientsIdle = true;
        world.runUntil(world.nowNanos() + IDLE_NANOS);
        await(() -> agree() || allDiffer(), "the members do not agree");
        takeWayOut();
        await(this::agree, "the members do not agree after the way out");
        world.runUntil(world.nowNanos() + IDLE_NANOS);
        await(this::agree, "the members do not agree after the last seal");
        long entries = cluster.ledger().committedEntries();
        int terms = cluster.ledger().terms();
        world.runUntil(world.nowNanos() + IDLE_NANOS);
        if (cluster.ledger().committedEntries() > entries && cluster.ledger().terms() == terms) {
            throw world.fail("idle", "the log grows after entry " + entries + ", although no client calls");
        }
        checks.agreedOn(members().getFirst().state());
    }

    /** Starts one member after another with the former build, until one agrees with the log. */
    private void takeWayOut() {
        for (SimulatedNode server : cluster.nodes()) {
            if (allDiffer() && differs(server)) {
                waysOut++;
                restart(server, checks.formerBuild());
                world.runUntil(world.nowNanos() + IDLE_NANOS);
                await(() -> agree() || allDiffer(), "the members do not agree during the way out");
            }
        }
    }

    private List<AgreeingMember> members() {
        return cluster.nodes().stream()
                .map(server -> AgreeingMember.on(server).orElseThrow())
                .toList();
    }

    private static boolean differs(SimulatedNode server) {
        return AgreeingMember.on(server).orElseThrow().divergence().isPresent();
    }

    /** Except for members that lag behind, since a leader that differs sends them no snapshot. */
    private boolean allDiffer() {
        long entries = cluster.ledger().committedEntries();
        List<SimulatedNode> current = cluster.nodes().stream()
                .filter(server -> server.status().orElseThrow().lastApplied() == entries)
                .toList();
        return !current.isEmpty() && current.stream().allMatch(SimulatedAgreement::differs);
    }

    private boolean agree() {
        Journal first = members().getFirst().state().journal;
        long entries = cluster.ledger().committedEntries();
        return members().stream()
                        .allMatch(member -> member.divergence().isEmpty() && member.state().journal.hash == first.hash)
                && cluster.nodes().stream()
                        .map(server -> server.status().orElseThrow())
                        .allMatch(status -> status.lastApplied() == entries && status.lastIndex() == entries);
    }

    private void await(BooleanSupplier condition, String otherwise) {
        for (long end = world.nowNanos() + BOUND.toNanos(); !condition.getAsBoolean(); ) {
            if (world.nowNanos() >= end) {
                throw world.fail("convergence", otherwise + " within " + BOUND.toSeconds() + " s: " + describe());
            }
            world.runUntil(world.nowNanos() + LOOK_NANOS);
        }
    }

    private List<String> describe() {
        return members().stream()
                .map(member -> member.build() + " at index " + member.state().index + ", " + member.divergence())
                .toList();
    }

    /** Each client has a session, and sends a few commands at a time. */
    private final class Callers implements Workload {
        @Override
        public void begin(ClientProcess process) {
            call(process, new GroupProposer(process.connect(), Optional.empty(), _ -> {}));
        }

        private void call(ClientProcess process, GroupProposer session) {
            for (int left = areClientsIdle ? 0 : 1 + process.random().nextInt(3); left > 0; left--) {
                byte[] command = JournalLayer.add(process.random().nextInt(JournalLayer.AMOUNTS));
                CompletableFuture<?> unused = session.propose(command, CALL_TIMEOUT_NANOS)
                        .thenAccept(result -> checks.acknowledged(Result.decode(result)));
            }
            process.after(Duration.ofMillis(process.random().nextInt(400)), () -> call(process, session));
        }

        @Override
        public void stop() {
            areClientsIdle = true;
        }

        @Override
        public long succeeded() {
            return checks.acknowledgedCommands();
        }
    }
}
