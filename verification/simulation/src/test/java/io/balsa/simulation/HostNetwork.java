package io.balsa.simulation;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.simulation.internal.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Five {@link SimulatedHost}s, the network between them, and its faults. */
final class HostNetwork {
    static final List<NodeId> IDS =
            Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeId::of).toList();

    static final List<NodeId> FIRST = IDS.subList(0, 3);

    private static final long MILLI = 1_000_000;

    final Map<NodeId, SimulatedHost> hosts = new TreeMap<>();
    final Set<NodeId> partitioned = new HashSet<>();
    final HostInvariants invariants;

    /** The hosts that get no catalog entries, as when a burst of those overflows their queue. */
    final Set<NodeId> losingEntries = new HashSet<>();

    /** The hosts that get no rosters, and keep reporting their old one. */
    final Set<NodeId> losingRosters = new HashSet<>();

    /** The voters left to each group that an operator has restored despite the warning that this keeps it smaller. */
    final Map<String, Integer> shrunk = new HashMap<>();

    /** The hosts that should get a voter, by the properties of the restored incarnation. */
    final Map<Map<String, String>, List<NodeId>> formerHosts = new HashMap<>();

    /** By the properties of the incarnation that starts from them, which are unique. */
    final Map<Map<String, String>, SimulatedBackup> backups = new HashMap<>();

    /** Until then no catalog sees the members that its replicas apply, as on busy hosts. */
    long catalogsLagUntilNanos;

    private final World world;
    private final SplittableRandom random;
    private int lossPercent;

    HostNetwork(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.invariants = new HostInvariants(world);
        lossPercent = random.nextInt(10);
        // The first three begin with their own list, so a majority of theirs and one of all five need not overlap.
        IDS.forEach(id -> hosts.put(id, new SimulatedHost(this, world, id, FIRST.contains(id) ? FIRST : IDS)));
    }

    Optional<SimulatedBackup> backupOf(Incarnation incarnation) {
        return Optional.ofNullable(backups.get(incarnation.properties()));
    }

    /** The running replicas of the incarnation before this one. */
    List<RaftNode> replicasBefore(String group, long number) {
        return hosts.values().stream()
                .flatMap(host -> host.server().map(server -> server.replicas.get(group)).stream())
                .filter(replica -> replica.incarnation.number() == number - 1)
                .map(replica -> replica.node)
                .toList();
    }

    /** Stops the faults, and starts each host that is not dead. */
    void heal() {
        lossPercent = 0;
        partitioned.clear();
        hosts.values().forEach(host -> {
            host.crashWhileWriting(0);
            host.start();
        });
    }

    void repeat(long untilNanos, int maxMillis, Runnable action) {
        world.after(random.nextLong(maxMillis * MILLI), () -> {
            if (world.nowNanos() < untilNanos) {
                action.run();
                repeat(untilNanos, maxMillis, action);
            }
        });
    }

    <T> T any(List<T> those) {
        return those.get(random.nextInt(those.size()));
    }

    /** The other running hosts on the same side of the partition. */
    Stream<SimulatedHost> reachedBy(NodeId id) {
        return hosts.values().stream()
                .filter(host -> !host.id.equals(id) && host.server().isPresent())
                .filter(host -> partitioned.contains(id) == partitioned.contains(host.id));
    }

    /** Crashes or restarts hosts, or changes the partition. */
    void fault() {
        SimulatedHost host = hosts.get(any(IDS));
        switch (random.nextInt(7)) {
            case 0 -> host.crash();
            case 1 -> host.crashWhileWriting(random.nextInt(1, 8));
            case 2, 6 -> {
                partitioned.clear();
                partitioned.addAll(List.of(any(IDS), any(IDS)));
            }
            case 3 -> partitioned.clear();
            default ->
                hosts.values().stream().filter(any -> random.nextInt(4) > 0).forEach(SimulatedHost::start);
        }
    }

    /** Carries a message to the process that runs on a host when it arrives, or loses it. */
    void carry(NodeId from, NodeId to, boolean mayRepeat, Consumer<SimulatedHost.Server> delivery) {
        if (partitioned.contains(from) == partitioned.contains(to) && random.nextInt(100) >= lossPercent) {
            SimulatedHost sender = hosts.get(from);
            SimulatedHost receiver = hosts.get(to);
            BooleanSupplier isConnected = () -> sender.accepts(receiver) && receiver.accepts(sender);
            boolean wasConnected = isConnected.getAsBoolean();
            Runnable arrival = () -> receiver.server()
                    .filter(server -> wasConnected && isConnected.getAsBoolean())
                    .ifPresent(server -> server.run(delivery));
            world.after(random.nextLong(random.nextInt(50) == 0 ? 300 * MILLI : 20 * MILLI), arrival);
            if (mayRepeat && random.nextInt(100) < lossPercent) {
                world.after(random.nextLong(8_000 * MILLI), arrival);
            }
        }
    }
}
