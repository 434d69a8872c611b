package io.balsa.simulation;

import static io.balsa.simulation.HostNetwork.FIRST;
import static io.balsa.simulation.HostNetwork.IDS;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Simulates three hosts that grow to five. Groups are created, moved and deleted, and hosts are drained, removed and added again, while they
 * crash or lose their disks, and the network loses, repeats and partitions. Clients
 * send commands to every replica, and each name must have one history. At the end all hosts must agree, and deleting must leave no data.
 */
public final class SimulatedGroups {
    private static final List<String> NAMES = List.of("a", "b");
    private static final long MILLI = 1_000_000;
    private static final long CHAOS_NANOS = 30_000 * MILLI;
    private static final Duration SETTLING = Duration.ofSeconds(60);

    private final World world;
    private final SplittableRandom random;
    private final Map<NodeId, SimulatedHost> hosts;
    private final HostNetwork network;
    private final Map<String, NameHistory> histories = new TreeMap<>();

    /** The hosts whose disks were lost at some time. */
    private final Set<NodeId> wiped = new TreeSet<>();

    private long succeededCalls;

    /** The acknowledged commands of all groups that have had one name. */
    private final class NameHistory {
        private final String name;
        private final Map<Long, String> groups = new HashMap<>();
        private final Set<List<Long>> results = new HashSet<>();
        private long latest = -1;
        private long latestSinceNanos;
        private long value;
        private long deleted = -1;
        private long deletions;

        NameHistory(String name) {
            this.name = name;
        }

        void propose(SimulatedHost.Replica replica) {
            long number = replica.incarnation.number();
            long latestBefore = latest;
            long valueBefore = value;
            long deletedBefore = deleted;
            CompletableFuture<?> unused = replica.node
                    .submit(new ClientRequest.Propose(new byte[1]))
                    .thenAccept(response -> {
                        if (response instanceof ClientResponse.Applied applied) {
                            long result = CounterMachine.number(applied.result());
                            String group = replica.incarnation.initial().toString();
                            check(number > deletedBefore, "group-deleted", "acknowledges after its deletion");
                            check(number <= deletions, "group-history", "has replaced one that was not deleted");
                            check(
                                    groups.computeIfAbsent(number, any -> group).equals(group),
                                    "group-history",
                                    "was bootstrapped twice");
                            check(number >= latestBefore, "group-history", "acknowledges after its successor");
                            check(
                                    results.add(List.of(number, result))
                                            && (number > latestBefore || result > valueBefore),
                                    "group-history",
                                    "has lost a command");
                            acknowledged(number, result);
                        }
                    });
        }

        private void acknowledged(long number, long result) {
            if (number > latest) {
                latest = number;
                latestSinceNanos = world.nowNanos();
                value = 0;
            }
            value = number == latest ? Math.max(value, result) : value;
        }

        CompletableFuture<Void> delete(SimulatedHost.Server server) {
            // A response that was in flight may be older than a group that has only just begun.
            long target = world.nowNanos() - latestSinceNanos > 1_000 * MILLI ? latest : -1;
            deletions++;
            network.invariants.deleted.add(name);
            return server.calls.delete(name).thenRun(() -> deleted = Math.max(deleted, target));
        }

        private void check(boolean holds, String invariant, String otherwise) {
            if (!holds) {
                throw world.fail(invariant, "group " + name + " " + otherwise);
            }
        }
    }

    private SimulatedGroups(long seed) {
        world = new World(seed, new Trace(0, Optional.empty()));
        random = world.random("groups");
        network = new HostNetwork(world, random);
        hosts = network.hosts;
        NAMES.forEach(name -> histories.put(name, new NameHistory(name)));
    }

    /** Runs a seed. The result's operations are the calls that have succeeded. */
    public static SimulationResult run(long seed) {
        SimulatedGroups groups = new SimulatedGroups(seed);
        try {
            groups.play();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        World world = groups.world;
        long commands = groups.histories.values().stream()
                .mapToLong(history -> history.results.size())
                .sum();
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                commands,
                0,
                groups.succeededCalls,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void play() {
        (random.nextBoolean() ? FIRST : IDS).forEach(id -> hosts.get(id).start());
        if (random.nextBoolean()) {
            network.partitioned.addAll(List.of(network.any(FIRST), network.any(FIRST)));
        }
        network.repeat(CHAOS_NANOS, random.nextInt(2_000, 30_000), this::changeHosts);
        network.repeat(Long.MAX_VALUE, 300, this::propose);
        network.repeat(CHAOS_NANOS, 1_500, this::call);
        network.repeat(CHAOS_NANOS, random.nextInt(1_000, 4_000), network::fault);
        world.runUntil(CHAOS_NANOS);

        network.heal();
        // Longer than the timeout of the calls in flight.
        world.runUntil(CHAOS_NANOS + 6_000 * MILLI);
        SimulatedHost.Server first = hosts.get(IDS.get(0)).server().orElseThrow();
        // Each call also makes a drained or removed host active, and the leaders go on if it times out.
        network.repeat(
                world.nowNanos() + 3_000 * MILLI, 1_000, () -> wiped.forEach(id -> count(replace(first, id, id))));
        world.runUntil(world.nowNanos() + 9_000 * MILLI);
        for (NameHistory history : histories.values()) {
            if (hasLostMajority(history.name, first)) {
                awaitDeletion(history, first);
            }
        }
        world.demand(SETTLING, this::haveConverged, "the hosts did not agree on where the replicas are");
        for (String name : first.catalog.placement().keySet()) {
            Set<List<Long>> results = histories.get(name).results;
            int before = results.size();
            world.demand(SETTLING, () -> results.size() > before, "group " + name + " did not commit");
        }
        histories.values().forEach(history -> awaitDeletion(history, first));
        world.demand(
                SETTLING,
                () -> hosts.values().stream().allMatch(host -> host.withData().isEmpty()),
                "the data of deleted groups was not erased");
    }

    /** A group of three or more voters must get its replica back. A smaller one may have been promoting the lost replica. */
    private boolean hasLostMajority(String name, SimulatedHost.Server server) {
        return HostsView.of(server.catalog).groups().stream()
                .filter(group -> group.name().equals(name) && group.voters().size() < 3)
                .anyMatch(group -> wiped.stream()
                        .anyMatch(id -> server.catalog.placement().get(name).contains(id.value())));
    }

    private void awaitDeletion(NameHistory history, SimulatedHost.Server server) {
        CompletableFuture<Void> deleted = history.delete(server);
        world.demand(
                SETTLING,
                () -> deleted.isDone() && !deleted.isCompletedExceptionally(),
                "group " + history.name + " was not deleted");
    }

    private boolean haveConverged() {
        Map<String, SortedSet<String>> actual = new TreeMap<>();
        hosts.values()
                .forEach(host -> host.withData().forEach(name -> actual.computeIfAbsent(name, any -> new TreeSet<>())
                        .add(host.id.value())));
        return hosts.values().stream()
                .allMatch(
                        host -> host.server().orElseThrow().catalog.placement().equals(actual)
                                && HostsView.of(host.server().orElseThrow().catalog)
                                        .problems()
                                        .isEmpty());
    }

    private void propose() {
        hosts.values().stream()
                .flatMap(host -> host.server().stream())
                .forEach(server -> server.replicas.forEach(
                        (name, replica) -> histories.get(name).propose(replica)));
    }

    private void call() {
        String name = network.any(NAMES);
        int kind = random.nextInt(10);
        // Often several at once, which compete.
        for (int calls = kind < 2 ? 1 : random.nextInt(1, 4); calls > 0; calls--) {
            hosts.get(network.any(IDS)).server().ifPresent(server -> count(call(server, name, kind)));
        }
    }

    private CompletableFuture<Void> call(SimulatedHost.Server server, String name, int kind) {
        List<String> present = new ArrayList<>(server.catalog.placement().getOrDefault(name, new TreeSet<>()));
        if (kind < 2) {
            return histories.get(name).delete(server);
        } else if (kind < 4 || present.isEmpty()) {
            Set<NodeId> initial = new TreeSet<>();
            for (int size = network.any(List.of(1, 1, 2, 3, 3)); initial.size() < size; ) {
                initial.add(network.any(IDS));
            }
            return server.calls.create(name, initial, Map.of());
        }
        List<NodeId> others =
                IDS.stream().filter(id -> !present.contains(id.value())).toList();
        Optional<NodeId> from = kind == 4 ? Optional.empty() : Optional.of(NodeId.of(network.any(present)));
        return server.calls.move(name, from, network.any(others.isEmpty() ? IDS : others), (index, last) -> {});
    }

    private void count(CompletableFuture<Void> call) {
        CompletableFuture<?> unused = call.thenRun(() -> succeededCalls++);
    }

    private static CompletableFuture<Void> replace(SimulatedHost.Server server, NodeId host, NodeId successor) {
        return server.hostCalls.replace(host, successor, (moved, total) -> {});
    }

    /** One host may lose its disk, again and again. Two others are never removed, so a quorum of hosts is left. */
    private void changeHosts() {
        NodeId host = network.any(IDS.subList(2, IDS.size()));
        int kind = random.nextInt(8);
        if (kind < 2) {
            loseDisk(hosts.get(wiped.stream().findFirst().orElse(host)));
            return;
        }
        hosts.get(network.any(IDS)).server().ifPresent(server -> {
            switch (kind) {
                case 2 -> count(server.hostCalls.remove(host, (moved, total) -> {}));
                case 3 -> count(replace(server, host, network.any(IDS)));
                case 4 -> count(server.hostCalls.add(host, host + ":7000"));
                default -> wiped.forEach(id -> count(replace(server, id, id)));
            }
        });
    }

    private void loseDisk(SimulatedHost host) {
        wiped.add(host.id);
        host.loseDisk();
        host.start();
    }
}
