package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Injects the faults that the {@link FaultPlan} names, and repairs them after a while. */
public final class Nemesis {
    private static final long MILLI = 1_000_000;
    private static final long LONGEST_OUTAGE_NANOS = 4_000 * MILLI;

    private final Cluster cluster;
    private final World world;
    private final SplittableRandom random;
    private final SplittableRandom resets;
    private final List<Fault> kinds = new ArrayList<>();
    private final Map<Fault, Long> injected = new EnumMap<>(Fault.class);
    private final TimedFaults timedFaults;
    private final LostDirectories directories;
    private final BusyMachines busyMachines;
    /** Null if the clients have no faults. */
    private Clients clients;

    /** Present if processes may close instead of being killed. */
    private Optional<SplittableRandom> closes = Optional.empty();

    private boolean calm;
    /** The servers whose disks have been damaged. */
    private final Set<NodeId> disksAtFault = new HashSet<>();

    Nemesis(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("nemesis");
        this.resets = world.random("resets");
        this.timedFaults = new TimedFaults(cluster, this);
        this.directories = new LostDirectories(cluster);
        this.busyMachines = new BusyMachines(cluster);
        for (Fault kind : cluster.plan().kinds()) {
            switch (kind) {
                // These are present during the whole run. They are not single events.
                case LOSS,
                        REPLAY,
                        DRIFT,
                        MEMBERSHIP_CHANGE,
                        SHORT_REIGN,
                        INTERRUPTED_CHANGE,
                        WIPED_MAJORITY,
                        EDITED_LIST,
                        RESTORED_CLUSTER,
                        STRANDED_CHANGE,
                        FULL_STATE,
                        BLACK_HOLE,
                        SLOW_LINK,
                        OLDER_VERSION,
                        LOST_DATA,
                        TRICKLE -> injected.put(kind, 0L);
                default -> kinds.add(kind);
            }
        }
    }

    /** Turns three in four kills into a close with a snapshot. Call this before any process starts. */
    public void allowCloses() {
        if (kinds.contains(Fault.KILL)) {
            closes = Optional.of(world.random("closes"));
        }
    }

    boolean closes() {
        return closes.isPresent();
    }

    public void begin(Clients begun) {
        clients = begun;
        begin();
    }

    /** Begins without faults of clients, which the plan must not name. */
    public void begin() {
        directories.begin();
        if (!kinds.isEmpty()) {
            next();
        }
    }

    private void next() {
        long pause = cluster.plan().meanPauseBetweenFaultsNanos();
        world.after(pause / 4 + random.nextLong(pause * 3 / 2), () -> {
            if (!calm) {
                inject(kinds.get(random.nextInt(kinds.size())));
                next();
            }
        });
    }

    /** Ends all new faults. The present ones remain. */
    public void calm() {
        calm = true;
        busyMachines.end();
    }

    /** Makes all machines busy for a while. */
    boolean occupyMachines(long nanos) {
        busyMachines.begin(nanos);
        note("for " + nanos / MILLI + " ms, all servers wait for processors");
        return true;
    }

    /** Like {@link #occupyMachines}, but only as much as must not cost a leader its role. */
    public boolean occupyMachinesTolerably(long nanos) {
        busyMachines.beginTolerably(nanos);
        note("for " + nanos / MILLI + " ms, all servers wait for processors");
        return true;
    }

    boolean isCalm() {
        return calm;
    }

    /** Whether a server may halt because of its disk: only if that disk was damaged. */
    boolean mayFailDisk(SimulatedNode node) {
        return disksAtFault.contains(node.id());
    }

    public Map<Fault, Long> injected() {
        Map<Fault, Long> all = new EnumMap<>(injected);
        if (all.containsKey(Fault.LOSS)) {
            all.put(Fault.LOSS, cluster.network().lost());
        }
        if (all.containsKey(Fault.REPLAY)) {
            all.put(Fault.REPLAY, cluster.network().replayed());
        }
        if (all.containsKey(Fault.DRIFT)) {
            all.put(Fault.DRIFT, 1L);
        }
        if (all.containsKey(Fault.MEMBERSHIP_CHANGE)) {
            all.put(Fault.MEMBERSHIP_CHANGE, cluster.administrator().done());
        }
        return all;
    }

    void restartLater(SimulatedNode node) {
        world.after(outageNanos(), () -> {
            if (!calm) {
                node.start();
            }
        });
    }

    private long outageNanos() {
        return random.nextInt(4) == 0 ? random.nextLong(10 * MILLI) : random.nextLong(LONGEST_OUTAGE_NANOS);
    }

    private void inject(Fault fault) {
        SimulatedNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        boolean struck =
                switch (fault) {
                    case PARTITION -> partition();
                    case ONE_WAY_CUT -> cutOneWay();
                    case CLOG -> clog();
                    case KILL, POWER_LOSS, POWER_LOSS_WHILE_WRITING -> endProcess(node, fault);
                    case RESTART_OF_ALL -> restartAll();
                    case PAUSE, SUSPENSION, DISK_STALL -> standStill(node, fault);
                    case BUSY_MACHINES -> occupyMachines(random.nextLong(500 * MILLI, 6_000 * MILLI));
                    case DISK_ERROR, DISK_FULL -> failDisk(node, fault);
                    case BIT_FLIP, SNAPSHOT_BIT_FLIP, VOTE_BIT_FLIP -> damage(node, fault);
                    case DISK_LOSS -> loseDisk(node);
                    case LEADER_TRANSFER -> handLeadershipOver(node);
                    case CLIENT_PAUSE -> clients.pauseOne(random.nextLong(5_000 * MILLI));
                    case CLIENT_SUSPENSION -> clients.suspendOne(random.nextLong(5_000 * MILLI));
                    case CLIENT_KILL -> clients.killOne(random.nextLong(1_000 * MILLI));
                    case STRANDED_LEADER -> timedFaults.strandLeader();
                    case LATE_ANSWERS -> timedFaults.holdAnswersBack();
                    case WIPED_DISK -> directories.wipe(node);
                    case OLD_COPY -> directories.restoreOldCopy(node);
                    case CHANGED_TIMEOUT -> timedFaults.changeTimeouts();
                    case LOSS,
                            REPLAY,
                            DRIFT,
                            MEMBERSHIP_CHANGE,
                            SHORT_REIGN,
                            INTERRUPTED_CHANGE,
                            WIPED_MAJORITY,
                            EDITED_LIST,
                            RESTORED_CLUSTER,
                            STRANDED_CHANGE,
                            FULL_STATE,
                            ONE_REACHABLE_NODE,
                            BLACK_HOLE,
                            SLOW_LINK,
                            OLDER_VERSION,
                            LOST_DATA,
                            TRICKLE -> false;
                };
        if (struck) {
            struck(fault);
        }
    }

    /** Counts an injected fault. */
    public void struck(Fault fault) {
        injected.merge(fault, 1L, Long::sum);
    }

    TimedFaults timedFaults() {
        return timedFaults;
    }

    public LostDirectories directories() {
        return directories;
    }

    void hurryClients() {
        if (clients != null) {
            clients.hurry();
        }
    }

    private boolean partition() {
        int endpoints = cluster.mostNodes() + cluster.plan().clients();
        boolean[] side = new boolean[endpoints];
        for (int i = 0; i < endpoints; i++) {
            side[i] = random.nextBoolean();
        }
        List<int[]> ways = new ArrayList<>();
        for (int from = 0; from < endpoints; from++) {
            for (int to = 0; to < endpoints; to++) {
                if (side[from] != side[to]) {
                    ways.add(new int[] {from, to});
                }
            }
        }
        cutFor(ways, outageNanos());
        note("the network is split");
        return true;
    }

    private boolean cutOneWay() {
        int from = random.nextInt(cluster.nodes().size());
        int to = random.nextInt(cluster.nodes().size());
        if (from == to) {
            return false;
        }
        cutFor(List.of(new int[] {from, to}), outageNanos());
        note("no message gets from " + cluster.nodes().get(from) + " to "
                + cluster.nodes().get(to));
        return true;
    }

    void cutFor(List<int[]> ways, long nanos) {
        ways.forEach(way -> cluster.network().cut(way[0], way[1]));
        if (resets.nextBoolean()) {
            ways.forEach(way -> resetConnections(way[0], way[1]));
        }
        world.after(nanos, () -> {
            if (!calm) {
                ways.forEach(way -> cluster.network().mend(way[0], way[1]));
            }
        });
    }

    /** Tells two servers that their connections have closed, although both may be alive. Other endpoints are skipped. */
    private void resetConnections(int one, int other) {
        List<SimulatedNode> nodes = cluster.nodes();
        if (one < nodes.size() && other < nodes.size()) {
            world.after(resets.nextLong(20 * MILLI), () -> {
                nodes.get(one).loseConnectionTo(nodes.get(other));
                nodes.get(other).loseConnectionTo(nodes.get(one));
            });
        }
    }

    private boolean clog() {
        int from = random.nextInt(cluster.nodes().size());
        int to = random.nextInt(cluster.nodes().size());
        cluster.network().clog(from, to, world.nowNanos() + outageNanos());
        return from != to;
    }

    private boolean endProcess(SimulatedNode node, Fault fault) {
        if (node.isDown()) {
            return false;
        }
        if (fault == Fault.POWER_LOSS_WHILE_WRITING) {
            node.losePowerWhileWriting(random.nextInt(1, 8));
            return true;
        }
        if (fault == Fault.KILL && closes.filter(draw -> draw.nextInt(4) > 0).isPresent()) {
            node.close(() -> restartLater(node));
            return true;
        }
        if (fault == Fault.KILL) {
            node.kill();
        } else {
            node.losePower();
        }
        restartLater(node);
        return true;
    }

    private boolean restartAll() {
        for (SimulatedNode node : cluster.nodes()) {
            node.losePower();
            restartLater(node);
        }
        return true;
    }

    private boolean standStill(SimulatedNode node, Fault fault) {
        if (node.isDown()) {
            return false;
        }
        long nanos = random.nextLong(10 * MILLI, 3_000 * MILLI);
        if (fault == Fault.PAUSE && nanos % 3 == 0) {
            // Mostly too short to cost a leader its role.
            node.stallInsideTurn(nanos / 4);
        } else if (fault == Fault.PAUSE) {
            node.pause(nanos);
        } else if (fault == Fault.SUSPENSION) {
            node.suspend(nanos);
        } else {
            node.stallDisk(nanos);
        }
        return true;
    }

    private boolean failDisk(SimulatedNode node, Fault fault) {
        if (node.isDown()) {
            return false;
        }
        disksAtFault.add(node.id());
        if (fault == Fault.DISK_FULL) {
            node.disk().fill();
        } else {
            node.disk().fail();
        }
        world.after(outageNanos(), () -> {
            if (!calm) {
                // The simulated operator makes room and restarts the server.
                node.kill();
                restartLater(node);
            }
        });
        return true;
    }

    /**
     * Damages a disk. Never damages more disks than a majority can do without, so that an intact copy of everything
     * acknowledged remains.
     */
    private boolean damage(SimulatedNode node, Fault fault) {
        if (fault == Fault.SNAPSHOT_BIT_FLIP
                && random.nextInt(3) == 0
                && node.disk().damageReceivedSnapshot()) {
            note("a bit flips in what " + node + " has received of a snapshot");
            return true;
        }
        if (node.isRuined() || !cluster.administrator().canMiss(Set.of(node.id()))) {
            return false;
        }
        boolean damaged =
                switch (fault) {
                    case SNAPSHOT_BIT_FLIP -> node.disk().damageSnapshot();
                    case VOTE_BIT_FLIP -> node.disk().damageHardState();
                    default -> node.disk().damage();
                };
        if (!damaged) {
            return false;
        }
        disksAtFault.add(node.id());
        note(fault.spelling() + " on the disk of " + node);
        if (fault != Fault.BIT_FLIP && random.nextInt(3) == 0 && !node.isDown()) {
            // The server must read the damaged data before intact data replaces it.
            node.kill();
            restartLater(node);
        }
        return true;
    }

    /** Loses a disk. The same limit holds as for damage. */
    private boolean loseDisk(SimulatedNode node) {
        if (node.isRuined() || !cluster.administrator().canMiss(Set.of(node.id()))) {
            return false;
        }
        node.loseDisk();
        return true;
    }

    private boolean handLeadershipOver(SimulatedNode target) {
        transferLeadership(random.nextBoolean() ? Optional.empty() : Optional.of(target.id()));
        if (random.nextBoolean()) {
            timedFaults.deafenLeader();
        }
        return true;
    }

    /** Sends the request to every server, because no one knows for certain which server leads. */
    public void transferLeadership(Optional<NodeId> target) {
        for (SimulatedNode node : cluster.nodes()) {
            if (!node.isDown()) {
                CompletableFuture<?> unused = node.submit(new ClientRequest.TransferLeadership(target));
            }
        }
        note("the leader is asked to transfer the leadership"
                + target.map(to -> " to " + to).orElse(""));
    }

    public void note(String what) {
        world.trace().event(world.nowNanos(), 63, what.hashCode());
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), "--", what);
        }
    }
}
