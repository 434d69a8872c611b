package io.balsa.simulation;

import static io.balsa.simulation.HostNetwork.FIRST;
import static io.balsa.simulation.HostNetwork.IDS;

import io.balsa.raft.core.NodeId;
import io.balsa.simulation.SimulatedHost.Server;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Adds and removes empty hosts, several at a time, while some get no catalog entries or no rosters. No replica has to move, so the quorum changes far
 * more often than in {@link SimulatedGroupRestores}. {@link HostInvariants} checks each change.
 */
public final class SimulatedRosters {
    private static final Duration SETTLING = Duration.ofSeconds(60);
    private static final Duration CHAOS = Duration.ofSeconds(30);

    private final World world;
    private final SplittableRandom random;
    private final HostNetwork network;
    private final List<NodeId> hosts;
    private long changes;

    private SimulatedRosters(long seed) {
        world = new World(seed, new Trace(0, Optional.empty()));
        random = world.random("rosters");
        network = new HostNetwork(world, random);
        hosts = IDS.subList(0, random.nextInt(FIRST.size(), IDS.size() + 1));
        IDS.subList(hosts.size(), IDS.size())
                .forEach(id -> network.hosts.get(id).die());
    }

    /** Runs a seed. The result's operations are the changes that have succeeded. */
    public static SimulationResult run(long seed) {
        SimulatedRosters run = new SimulatedRosters(seed);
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
                0,
                0,
                run.changes,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play() {
        FIRST.forEach(id -> network.hosts.get(id).start());
        Server first = network.hosts.get(IDS.get(0)).server().orElseThrow();
        world.demand(SETTLING, () -> first.catalog.roster().epoch() > 0, "the hosts did not meet");
        CompletableFuture<Void> unused = first.calls.create("a", Set.of(IDS.get(0)), Map.of());
        world.demand(SETTLING, () -> first.replicas.containsKey("a"), "the group did not start");
        network.invariants.established.add("a");

        long untilNanos = world.nowNanos() + CHAOS.toNanos();
        network.repeat(untilNanos, 4_000, this::changeHosts);
        network.repeat(untilNanos, 5_000, network::fault);
        network.repeat(untilNanos, 6_000, () -> {
            network.losingEntries.clear();
            network.losingRosters.clear();
            hosts.stream().filter(any -> random.nextInt(5) == 0).forEach(network.losingEntries::add);
        });
        world.runUntil(untilNanos);
    }

    private void changeHosts() {
        List<NodeId> changed =
                hosts.stream().skip(1).filter(any -> random.nextInt(4) > 0).toList();
        Set<NodeId> draining = new HashSet<>(changed);
        boolean adds = random.nextInt(3) == 0;
        if (random.nextInt(4) == 0) {
            network.losingRosters.addAll(changed);
        }
        network.hosts
                .get(random.nextBoolean() ? IDS.get(0) : network.any(hosts))
                .server()
                .ifPresent(caller -> {
                    for (NodeId host : changed) {
                        CompletableFuture<Void> call = adds
                                ? caller.hostCalls.add(host, host + ":7000")
                                : caller.hostCalls.remove(host, (moved, total) -> {
                                    // At the worst moment: the hosts that leave may be a majority, and miss the next
                                    // view.
                                    if (draining.remove(host) && draining.isEmpty() && random.nextBoolean()) {
                                        network.losingRosters.addAll(changed);
                                    }
                                });
                        CompletableFuture<?> unused = call.thenRun(() -> changes++);
                    }
                });
    }
}
