package io.balsa.simulation;

import static io.balsa.simulation.HostNetwork.FIRST;
import static io.balsa.simulation.HostNetwork.IDS;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.SimulatedBackup.Flaw;
import io.balsa.simulation.SimulatedHost.Server;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Restores good and flawed backups over two groups of three voters, while hosts crash, die, and are added, drained, removed, replaced and
 * abandoned. Afterwards each group must have its data and its voters, or every host must say what it lacks. A good backup must then repair it,
 * and rebuild it after its deletion.
 */
public final class SimulatedGroupRestores {
    private static final List<String> NAMES = List.of("a", "b");
    private static final int VOTERS = 3;
    private static final long MILLI = 1_000_000;
    private static final long CHAOS_NANOS = 30_000 * MILLI;
    private static final Duration SETTLING = Duration.ofSeconds(60);

    /** More than a group counts in a run, so that a value shows which backup it comes from. */
    private static final long BACKUP_DISTANCE = 1_000_000;

    private final World world;
    private final SplittableRandom random;
    private final HostNetwork network;

    /** The hosts that may die or be removed; together they may be the majority of a group. */
    private final List<NodeId> mortal;

    private final Map<String, Acknowledged> latest = new HashMap<>();
    private long backups;
    private long commands;
    private long restores;

    private record Acknowledged(long number, long value, long nanos) {}

    private SimulatedGroupRestores(long seed) {
        world = new World(seed, new Trace(0, Optional.empty()));
        random = world.random("restores");
        network = new HostNetwork(world, random);
        mortal = List.of(IDS.get(2), network.any(IDS.subList(1, IDS.size())));
    }

    /** Runs a seed. The result's operations are the restores that have succeeded. */
    public static SimulationResult run(long seed) {
        SimulatedGroupRestores run = new SimulatedGroupRestores(seed);
        try {
            run.play();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        World world = run.world;
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                run.commands,
                0,
                run.restores,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play() {
        (random.nextBoolean() ? FIRST : IDS).forEach(id -> network.hosts.get(id).start());
        world.demand(
                SETTLING,
                () -> servers().stream()
                        .allMatch(server -> server.catalog.roster().epoch() > 0),
                "the hosts did not meet");
        NAMES.forEach(
                name -> complete("create " + name, () -> operator().calls.create(name, Set.copyOf(FIRST), Map.of())));
        network.repeat(Long.MAX_VALUE, 600, this::propose);
        world.demand(SETTLING, () -> NAMES.stream().allMatch(this::isWhole), "the groups did not start");
        network.invariants.established.addAll(NAMES);
        IDS.stream().filter(id -> !mortal.contains(id)).forEach(network.invariants.lasting::add);
        servers()
                .forEach(server -> network.invariants.lasting.retainAll(
                        server.catalog.roster().members()));

        long untilNanos = world.nowNanos() + CHAOS_NANOS;
        network.repeat(untilNanos, random.nextInt(3_000, 12_000), this::restoreAny);
        network.repeat(untilNanos, random.nextInt(2_000, 8_000), this::changeHosts);
        network.repeat(untilNanos, random.nextInt(1_500, 6_000), network::fault);
        world.runUntil(untilNanos);

        network.heal();
        repairHosts();
        NAMES.forEach(this::repairGroup);
        network.invariants.deleted.addAll(NAMES);
        NAMES.forEach(name -> complete("delete " + name, () -> operator().calls.delete(name)));
        world.demand(
                SETTLING,
                () -> network.hosts.values().stream().allMatch(host -> host.isDead() || host.isEmpty()),
                "the data of deleted groups was not erased");
        rebuild(NAMES.get(0));
    }

    /** Restores a deleted group from a backup whose hosts may be gone, or may never have existed here. */
    private void rebuild(String name) {
        Set<NodeId> former = new HashSet<>();
        while (former.size() < VOTERS) {
            former.add(NodeId.of("n" + random.nextInt(1, 8)));
        }
        GroupDefinition saved = new GroupDefinition(Map.of("large", "true"), former);
        SimulatedBackup backup = new SimulatedBackup(++backups * BACKUP_DISTANCE, Flaw.NONE, saved);
        network.shrunk.clear();
        complete("rebuild " + name, () -> operator().restore(name, backup));
        network.repeat(world.nowNanos() + 2_000 * MILLI, 1_000, network::fault);
        pass(2_000);
        network.heal();
        demand(() -> isWhole(name) && isRebuilt(name, saved), name, "was not rebuilt as " + saved);
    }

    private boolean isRebuilt(String name, GroupDefinition saved) {
        SimulatedHost.Replica first = operator().replicas.get(name);
        List<NodeId> hosts =
                first.node.members().members().stream().map(Incarnation::hostOf).toList();
        List<NodeId> former = operator().catalog.roster().members().stream()
                .filter(host -> saved.hosts().contains(host) || host.equals(IDS.get(0)))
                .toList();
        return first.incarnation.givenProperties().equals(saved.properties())
                && hosts.size() == VOTERS
                && (hosts.containsAll(former) || former.containsAll(hosts));
    }

    private List<Server> servers() {
        return network.hosts.values().stream()
                .flatMap(host -> host.server().stream())
                .toList();
    }

    /** The host that is never lost. */
    private Server operator() {
        return network.hosts.get(IDS.get(0)).server().orElseThrow();
    }

    private void propose() {
        servers().forEach(server -> server.replicas.forEach(this::propose));
    }

    private void propose(String name, SimulatedHost.Replica replica) {
        Acknowledged before = latest.getOrDefault(name, new Acknowledged(0, 0, 0));
        long number = replica.incarnation.number();
        long restored = network.backupOf(replica.incarnation)
                .map(SimulatedBackup::value)
                .orElse(0L);
        CompletableFuture<?> unused = replica.node
                .submit(new ClientRequest.Propose(new byte[1]))
                .thenAccept(response -> {
                    if (response instanceof ClientResponse.Applied applied) {
                        Acknowledged now =
                                new Acknowledged(number, CounterMachine.number(applied.result()), world.nowNanos());
                        long backup = now.value() - now.value() % BACKUP_DISTANCE;
                        if (backup != restored || !isLater(now, before)) {
                            throw world.fail(
                                    "group-history",
                                    "group " + name + " from backup " + restored + " has " + now + " after " + before);
                        }
                        latest.merge(name, now, (known, any) -> isLater(now, known) ? now : known);
                        commands++;
                    }
                });
    }

    private static boolean isLater(Acknowledged one, Acknowledged other) {
        return one.number() == other.number() ? one.value() > other.value() : one.number() > other.number();
    }

    private void restoreAny() {
        String name = network.any(NAMES);
        // Sometimes two compete.
        for (int calls = network.any(List.of(1, 1, 1, 2)); calls > 0; calls--) {
            SimulatedHost host = network.hosts.get(network.any(IDS));
            Flaw flaw = random.nextInt(3) == 0 ? Flaw.NONE : network.any(List.of(Flaw.values()));
            host.server().ifPresent(server -> {
                CompletableFuture<?> unused = restore(server, name, flaw);
            });
            if (random.nextInt(4) == 0) {
                host.crashWhileWriting(random.nextInt(1, 16));
            }
        }
    }

    private CompletableFuture<Void> restore(Server server, String name, Flaw flaw) {
        return server.restore(
                        name,
                        new SimulatedBackup(
                                ++backups * BACKUP_DISTANCE, flaw, new GroupDefinition(Map.of(), Set.copyOf(FIRST))))
                .thenRun(() -> restores++);
    }

    private void changeHosts() {
        SimulatedHost host = network.hosts.get(network.any(mortal));
        int kind = random.nextInt(10);
        if (kind < 2) {
            host.die();
        } else if (kind == 2) {
            wipe(host);
        } else if (!servers().isEmpty()) {
            CompletableFuture<?> unused = changeHost(network.any(servers()), host, kind);
        }
    }

    private CompletableFuture<Void> changeHost(Server caller, SimulatedHost host, int kind) {
        return switch (kind) {
            case 3 -> caller.hostCalls.drain(host.id, (moved, total) -> {});
            case 4 -> caller.hostCalls.remove(host.id, (moved, total) -> {});
            case 5 -> caller.hostCalls.replace(host.id, network.any(IDS), (moved, total) -> {});
            case 6 -> caller.hostCalls.add(host.id, host.id + ":7000");
            default ->
                host.isDead()
                        ? abandon(caller, host.id)
                        : caller.hostCalls.replace(host.id, host.id, (moved, total) -> {});
        };
    }

    private void wipe(SimulatedHost host) {
        host.loseDisk();
        host.start();
    }

    private CompletableFuture<Void> abandon(Server caller, NodeId host) {
        network.invariants.abandoned.add(host);
        return caller.hostCalls.abandon(host);
    }

    /** Abandons the hosts that are dead or rejected, and adds all that run, some with an empty disk. */
    private void repairHosts() {
        // Longer than the timeout of the calls in flight.
        pass(7_000);
        List<SimulatedHost> lost = network.hosts.values().stream()
                .filter(host ->
                        host.isDead() || host.server().orElseThrow().catalog.isRejected())
                .toList();
        lost.forEach(SimulatedHost::die);
        for (SimulatedHost host : lost) {
            if (operator().catalog.roster().hosts().containsKey(host.id)) {
                complete("abandon " + host.id, () -> abandon(operator(), host.id));
            }
        }
        lost.stream().filter(any -> random.nextBoolean()).forEach(this::wipe);
        mortal.stream()
                .filter(id -> !network.hosts.get(id).isDead())
                .forEach(id -> complete("add " + id, () -> add(id)));
        // Longer than a slow trial, and the restore after it.
        pass(10_000);
    }

    /** Two restores may have split the hosts' promises. The change then takes effect only once that group is repaired. */
    private CompletableFuture<Void> add(NodeId host) {
        return operator()
                .hostCalls
                .add(host, host + ":7000")
                .exceptionallyCompose(failure -> failure instanceof OutcomeUnknownException
                                && NAMES.stream().anyMatch(name -> allReport(name, "waits for a restore"))
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private void repairGroup(String name) {
        demand(() -> isWhole(name) || isReported(name), name, "neither served with its voters nor was reported");
        if (isWhole(name)) {
            CompletableFuture<Void> call = restore(operator(), name, Flaw.NEVER_OPENS);
            demand(() -> call.isCompletedExceptionally() && isWhole(name), name, "did not outlast a failed restore");
        } else {
            complete("restore " + name, () -> restore(operator(), name, Flaw.NONE));
            demand(
                    () -> isWhole(name) || (serves(name) && allReport(name, "call join")),
                    name,
                    "did not get its voters back");
        }
    }

    private void demand(BooleanSupplier condition, String name, String otherwise) {
        for (long left = SETTLING.toSeconds(); !condition.getAsBoolean(); left--) {
            if (left == 0) {
                throw world.fail(
                        "restore-whole", "group " + name + " " + otherwise + ": " + HostsView.of(operator().catalog));
            }
            pass(1_000);
        }
    }

    private boolean serves(String name) {
        return latest.containsKey(name) && world.nowNanos() - latest.get(name).nanos() < 1_000 * MILLI;
    }

    /** Whether a group commits, has enough voters, and each of its replicas runs. */
    private boolean isWhole(String name) {
        List<Server> owners = servers().stream()
                .filter(server -> server.catalog.replicaId(name).isPresent())
                .toList();
        return serves(name)
                && owners.size() >= Math.min(VOTERS, network.shrunk.getOrDefault(name, VOTERS))
                && owners.stream()
                        .map(server -> server.replicas.get(name))
                        .allMatch(replica -> replica != null
                                && replica.incarnation.number()
                                        == latest.get(name).number()
                                && replica.node.members().isVoter(replica.node.id()));
    }

    /** A group that serves a good backup must add its voters by itself, so a report does not excuse that. */
    private boolean isReported(String name) {
        boolean isGood = servers().stream().noneMatch(server -> server.failedStarts.contains(name));
        return allReport(name, "")
                && !(isGood && serves(name) && allReport(name, "have not caught up") && hasSpareHost(name))
                && !(allReport(name, "call join") && allReport(name, "stops counting") && hadSubstitute(name));
    }

    /** Whether the restore has reached all former hosts, and another could always have replaced one of them. */
    private boolean hadSubstitute(String name) {
        boolean hasTriedAll = servers().stream()
                .flatMap(server -> Stream.ofNullable(server.replicas.get(name)))
                .anyMatch(this::hasHadAllFormerHosts);
        return hasTriedAll
                && network.invariants.lasting.stream()
                        .flatMap(id -> network.hosts.get(id).server().stream())
                        .anyMatch(server -> server.catalog.replicaId(name).isEmpty());
    }

    private boolean hasHadAllFormerHosts(SimulatedHost.Replica replica) {
        Configuration members = replica.node.members();
        return Stream.concat(members.members().stream(), members.removed().stream())
                .map(Incarnation::hostOf)
                .toList()
                .containsAll(network.formerHosts.getOrDefault(replica.incarnation.properties(), IDS));
    }

    private boolean hasSpareHost(String name) {
        return servers().stream()
                .anyMatch(server -> server.catalog.replicaId(name).isEmpty());
    }

    private boolean allReport(String name, String text) {
        return servers().stream().allMatch(server -> server.reports(name, text));
    }

    private void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    /** Makes a call, and repeats it as an operator would. */
    private void complete(String what, Supplier<CompletableFuture<Void>> call) {
        for (int left = 3; ; left--) {
            CompletableFuture<Throwable> failure = call.get().handle((done, why) -> why);
            world.demand(SETTLING, failure::isDone, "the call to " + what + " did not return");
            if (failure.join() == null) {
                return;
            } else if (left == 0) {
                throw world.fail("liveness", "the call to " + what + " keeps failing: " + failure.join());
            }
        }
    }
}
