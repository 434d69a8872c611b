package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.NodeStatus;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The faults of the {@link Nemesis} that are timed on purpose. They wait for a critical moment of a leader and strike
 * then. Random faults would hit such a moment only once in a thousand runs.
 */
final class TimedFaults {
    private static final long MILLI = 1_000_000;
    private static final long LOOK_EVERY_NANOS = 20 * MILLI;
    private static final long LONGEST_NANOS = 4_000 * MILLI;
    private static final List<Duration> TIMEOUTS =
            Stream.of(200, 300, 500, 1_000).map(Duration::ofMillis).toList();

    private final Cluster cluster;
    private final Nemesis nemesis;
    private final World world;
    private final SplittableRandom random;
    private final long meanDelayNanos;

    TimedFaults(Cluster cluster, Nemesis nemesis) {
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.world = cluster.world();
        this.random = world.random("timedFaults");
        this.meanDelayNanos = cluster.plan().meanDelayNanos();
    }

    private boolean isAwaited(Fault fault) {
        return !nemesis.isCalm() && cluster.plan().kinds().contains(fault);
    }

    // ---- critical moments ------------------------------------------------------------------------------------------

    /** Called when a server becomes leader of a term. */
    void leaderAppears(SimulatedNode leader) {
        if (isAwaited(Fault.SHORT_REIGN) && random.nextInt(3) == 0) {
            later(8 * meanDelayNanos, () -> {
                strike(leader);
                nemesis.struck(Fault.SHORT_REIGN);
            });
        }
    }

    /** Called when the leader's log has a new configuration that no other server has yet. */
    void configurationAppears(SimulatedNode leader, Configuration next) {
        if (isAwaited(Fault.INTERRUPTED_CHANGE) && random.nextBoolean()) {
            later(random.nextBoolean() ? meanDelayNanos : 4 * meanDelayNanos, () -> {
                if (next.isJoint() && random.nextInt(3) > 0) {
                    divide(leader, next);
                } else {
                    strike(leader);
                }
                nemesis.struck(Fault.INTERRUPTED_CHANGE);
            });
        }
    }

    private void later(long withinNanos, Runnable action) {
        world.after(random.nextLong(withinNanos), () -> {
            if (!nemesis.isCalm()) {
                action.run();
            }
        });
    }

    // ---- faults ----------------------------------------------------------------------------------------------------

    /**
     * Disconnects a leader that has just received many requests, until the other servers have a new leader. Then each
     * leader meets followers of the other, often while the other one is unreachable. This makes logs diverge: a long
     * log of an old term, and short ones of later terms.
     */
    boolean strandLeader() {
        Optional<SimulatedNode> leader = leader();
        leader.ifPresent(stranded -> {
            nemesis.note(stranded + " will be disconnected with its new entries");
            nemesis.hurryClients();
            later(4 * meanDelayNanos, () -> {
                List<int[]> ways = waysOf(stranded);
                cut(ways);
                awaitSuccessor(stranded, ways, world.nowNanos() + LONGEST_NANOS);
            });
        });
        return leader.isPresent();
    }

    private void awaitSuccessor(SimulatedNode stranded, List<int[]> ways, long deadlineNanos) {
        world.after(LOOK_EVERY_NANOS, () -> {
            if (nemesis.isCalm()) {
                return;
            }
            Optional<SimulatedNode> successor = leader().filter(leader -> leader != stranded);
            if (successor.isEmpty() && world.nowNanos() < deadlineNanos) {
                awaitSuccessor(stranded, ways, deadlineNanos);
                return;
            }
            later(random.nextBoolean() ? 4 * meanDelayNanos : 2_000 * MILLI, () -> {
                mend(ways);
                if (random.nextInt(3) > 0) {
                    successor.ifPresent(this::strike);
                }
            });
        });
    }

    /**
     * Delays the responses to a leader, but not long enough for it to step down. In the meantime no server hears the
     * leader. So it gets only late responses of followers that have long been looking for another leader.
     */
    boolean holdAnswersBack() {
        Optional<SimulatedNode> leader = leader();
        leader.ifPresent(deaf -> {
            long nanos = random.nextLong(random.nextBoolean() ? 350 * MILLI : 50 * MILLI, 490 * MILLI);
            holdBack(deaf, nanos);
            later(nanos + 500 * MILLI, nemesis::hurryClients);
            world.after(random.nextLong(random.nextBoolean() ? 50 * MILLI : nanos), () -> {
                if (!nemesis.isCalm()) {
                    List<int[]> ways = others(deaf)
                            .mapToObj(to -> new int[] {deaf.index(), to})
                            .toList();
                    nemesis.cutFor(ways, random.nextLong(500 * MILLI, 2_000 * MILLI));
                }
            });
        });
        return leader.isPresent();
    }

    /**
     * Restarts the other servers, perhaps with a shorter election timeout, and disconnects their leader. The leader
     * continues to answer reads for as long as they had promised to protect it.
     */
    boolean changeTimeouts() {
        Optional<SimulatedNode> leader = leader();
        leader.ifPresent(old -> {
            Duration timeout = TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
            nemesis.hurryClients();
            if (random.nextInt(4) > 0) {
                nemesis.note(old + " is alone");
                nemesis.cutFor(waysOf(old), random.nextLong(300 * MILLI, 3_000 * MILLI));
            }
            cluster.nodes().stream()
                    .filter(node -> node != old && !node.isDown())
                    .forEach(node -> node.restartWith(timeout));
        });
        return leader.isPresent();
    }

    /**
     * A leader that transfers its leadership does not receive messages for a while. So it learns late that the transfer
     * succeeded.
     */
    void deafenLeader() {
        leader().ifPresent(leader -> {
            nemesis.hurryClients();
            holdBack(leader, random.nextLong(50 * MILLI, 800 * MILLI));
        });
    }

    private void holdBack(SimulatedNode leader, long nanos) {
        nemesis.note("for " + nanos / MILLI + " ms, " + leader + " hears nothing");
        others(leader).forEach(from -> cluster.network().clog(from, leader.index(), world.nowNanos() + nanos));
    }

    /** Applies a random fault to a leader. */
    private void strike(SimulatedNode leader) {
        if (leader.isDown()) {
            return;
        }
        switch (random.nextInt(6)) {
            case 0 -> {
                leader.kill();
                nemesis.restartLater(leader);
            }
            case 1 -> {
                leader.losePower();
                nemesis.restartLater(leader);
            }
            case 2 -> leader.pause(random.nextLong(300 * MILLI, 3_000 * MILLI));
            case 3 -> {
                nemesis.note("no server hears " + leader);
                nemesis.cutFor(
                        others(leader)
                                .mapToObj(to -> new int[] {leader.index(), to})
                                .toList(),
                        random.nextLong(300 * MILLI, 3_000 * MILLI));
            }
            default -> {
                nemesis.note(leader + " is alone");
                nemesis.cutFor(waysOf(leader), random.nextLong(300 * MILLI, 3_000 * MILLI));
            }
        }
    }

    /**
     * Splits the network so that one side has a majority of the new voters, and the other side a majority of the old
     * ones.
     */
    private void divide(SimulatedNode leader, Configuration joint) {
        Set<NodeId> oldMajority = new HashSet<>(someOf(joint.outgoingVoters(), Set.of()));
        Set<NodeId> newMajority = new HashSet<>(someOf(joint.voters(), oldMajority));
        List<int[]> ways = new ArrayList<>();
        for (SimulatedNode one : cluster.nodes()) {
            for (SimulatedNode other : cluster.nodes()) {
                if (newMajority.contains(one.id()) != newMajority.contains(other.id())) {
                    ways.add(new int[] {one.index(), other.index()});
                }
            }
        }
        nemesis.note("the network is split: " + newMajority + " of the new voters are alone");
        nemesis.cutFor(ways, random.nextLong(500 * MILLI, LONGEST_NANOS));
        if (random.nextInt(3) == 0 && !leader.isDown()) {
            leader.losePower();
            nemesis.restartLater(leader);
        }
    }

    /** A majority of the voters. Prefers voters that are not in {@code taken}. */
    private List<NodeId> someOf(List<NodeId> voters, Set<NodeId> taken) {
        List<NodeId> shuffled = new ArrayList<>(voters);
        Collections.shuffle(shuffled, new Random(random.nextLong()));
        List<NodeId> ordered = new ArrayList<>(shuffled);
        ordered.removeAll(taken);
        shuffled.retainAll(taken);
        ordered.addAll(shuffled);
        return ordered.subList(0, voters.size() / 2 + 1);
    }

    // ---- servers ---------------------------------------------------------------------------------------------------

    /** The server that believes that it leads, in the latest such term. */
    private Optional<SimulatedNode> leader() {
        SimulatedNode leader = null;
        long term = 0;
        for (SimulatedNode node : cluster.nodes()) {
            Optional<NodeStatus> status = node.status();
            if (status.isPresent()
                    && status.get().role() == Role.LEADER
                    && status.get().term() > term) {
                leader = node;
                term = status.get().term();
            }
        }
        return Optional.ofNullable(leader);
    }

    private IntStream others(SimulatedNode node) {
        return IntStream.range(0, cluster.mostNodes()).filter(index -> index != node.index());
    }

    private List<int[]> waysOf(SimulatedNode node) {
        List<int[]> ways = new ArrayList<>();
        others(node).forEach(other -> {
            ways.add(new int[] {node.index(), other});
            ways.add(new int[] {other, node.index()});
        });
        return ways;
    }

    private void cut(List<int[]> ways) {
        ways.forEach(way -> cluster.network().cut(way[0], way[1]));
    }

    private void mend(List<int[]> ways) {
        ways.forEach(way -> cluster.network().mend(way[0], way[1]));
    }
}
