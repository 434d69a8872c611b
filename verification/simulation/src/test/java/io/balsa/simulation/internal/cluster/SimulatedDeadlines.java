package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster in which nothing is written but one TTL at a time, while its leaders change. Each TTL must expire on time by the real clock. Busy
 * clients would hide a fault here, since each of their commands carries the time.
 */
public final class SimulatedDeadlines {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final Duration SETTLING = Duration.ofSeconds(20);
    private static final double DRIFT = 0.001;
    private static final long OUTAGE_NANOS = 8 * SECOND;

    /** A follower counts until the last heartbeat, and messages take time. */
    private static final long HEARTBEAT_NANOS = 150 * MILLI;

    /** A leader that was down or cut off continues from the last record of the time. */
    private static final long RECORD_NANOS = SECOND + HEARTBEAT_NANOS;

    private enum Disturbance {
        NONE,
        KILL,
        PAUSE,
        STALL,
        PARTITION,
        ROLLING_RESTART,
        /** The successor may be a follower that has just returned. */
        KILL_AT_RETURN,
        POWER_LOSS_OF_ALL,
        /** All messages wait, and arrive when it is over. */
        OUTAGE,
        /** The followers on which the leader's lease rests restart, beside one that campaigns. */
        RESTART_UNDER_LEASE
    }

    private final World world;
    private final SplittableRandom random;
    private final Cluster cluster;
    private boolean hasExpired;
    private Optional<SimulatedNode> elected = Optional.empty();
    private long electedNanos;

    /** The bounds within which the current TTL may be extended. */
    private long minExtensionNanos;

    private long maxExtensionNanos;

    private SimulatedDeadlines(long seed) {
        world = new World(seed, new Trace(0, Optional.empty()));
        random = world.random("deadlines");
        int servers = seed % 3 == 0 ? 5 : 3;
        cluster = new Cluster(
                world,
                SimulationOptions.builder().stateMachine(Timer::new).build(),
                new FaultPlan(
                        servers, 0, 0, Set.of(), MILLI, 0, 0, MILLI, DRIFT, 0, MILLI, 100_000, 10, 1 << 20, false));
        cluster.ledger()
                .onFirstApplied(
                        (entry, result) -> hasExpired = CounterMachine.number(result) == StateMachine.NO_DEADLINE);
        cluster.ledger().onLeader(leader -> {
            elected = Optional.of(leader);
            electedNanos = world.nowNanos();
        });
    }

    /** Runs a seed, with one TTL per kind of disturbance. */
    public static SimulationResult run(long seed) {
        SimulatedDeadlines deadlines = new SimulatedDeadlines(seed);
        World world = deadlines.world;
        try {
            deadlines.cluster.nodes().forEach(SimulatedNode::start);
            for (Disturbance disturbance : Disturbance.values()) {
                deadlines.expireThrough(disturbance);
            }
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        Ledger ledger = deadlines.cluster.ledger();
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                ledger.committedEntries(),
                ledger.terms(),
                Disturbance.values().length,
                Map.of(),
                Map.of(),
                List.of());
    }

    private void expireThrough(Disturbance disturbance) {
        SimulatedNode leader = awaitLeaderAfter(0);
        pass(SECOND);
        long entries = cluster.ledger().committedEntries();
        pass(3 * SECOND);
        if (cluster.ledger().committedEntries() != entries) {
            throw world.fail("quiet-log", "a cluster without a deadline writes entries");
        }
        long ttlMillis = random.nextLong(25_000, 30_000);
        if (random.nextBoolean()) {
            // Shorter than an election timeout. The command usually arrives during it.
            leader.stallInsideTurn(250 * MILLI);
        }
        long sentNanos = world.nowNanos() + 200 * MILLI;
        world.at(sentNanos, () -> submit(leader, new ClientRequest.Propose(CounterMachine.bytes(ttlMillis))));
        world.demand(SETTLING, () -> !hasExpired, "the TTL was not set");
        minExtensionNanos = -MILLI;
        maxExtensionNanos = world.nowNanos() - sentNanos + 50 * MILLI;
        pass(random.nextLong(SECOND, 10 * SECOND));
        disturb(disturbance, leader);
        cluster.network().mendAll();
        cluster.nodes().forEach(SimulatedNode::start);
        world.demand(Duration.ofMinutes(1), () -> hasExpired, "the TTL did not expire");
        checkExtension(disturbance, ttlMillis * MILLI, world.nowNanos() - sentNanos);
    }

    private void checkExtension(Disturbance disturbance, long ttlNanos, long lastedNanos) {
        long earliest = (long) (ttlNanos / (1 + DRIFT)) + minExtensionNanos;
        long latest = (long) (ttlNanos / (1 - DRIFT)) + maxExtensionNanos;
        if (lastedNanos < earliest || lastedNanos > latest) {
            throw world.fail(
                    lastedNanos < earliest ? "ttl-early" : "ttl-late",
                    "with " + disturbance + ", a TTL lasts " + lastedNanos / MILLI + " ms, and not " + earliest / MILLI
                            + " to " + latest / MILLI + " ms");
        }
    }

    private void disturb(Disturbance disturbance, SimulatedNode leader) {
        List<SimulatedNode> followers = othersThan(leader);
        SimulatedNode follower = followers.get(random.nextInt(followers.size()));
        switch (disturbance) {
            case NONE -> {}
            case KILL -> failOver(HEARTBEAT_NANOS, leader::kill);
            case PAUSE -> failOver(HEARTBEAT_NANOS, () -> leader.pause(5 * SECOND));
            case STALL -> failOver(HEARTBEAT_NANOS, () -> leader.stallInsideTurn(5 * SECOND));
            case PARTITION -> failOver(HEARTBEAT_NANOS, () -> followers.forEach(other -> cut(leader, other)));
            case ROLLING_RESTART -> {
                followers.forEach(this::restartGracefully);
                restartGracefully(leader);
            }
            case KILL_AT_RETURN -> {
                follower.kill();
                pass(random.nextLong(5 * SECOND));
                follower.start();
                failOver(RECORD_NANOS, leader::kill);
            }
            case POWER_LOSS_OF_ALL ->
                failOver(RECORD_NANOS, () -> {
                    cluster.nodes().forEach(SimulatedNode::losePower);
                    pass(SECOND);
                    cluster.nodes().forEach(SimulatedNode::start);
                });
            case OUTAGE -> {
                // The leader steps down within two election timeouts. Then the clock stops, since no client can renew.
                minExtensionNanos += OUTAGE_NANOS - 2 * SECOND;
                failOver(HEARTBEAT_NANOS, this::holdAllMessages);
            }
            case RESTART_UNDER_LEASE -> restartUnderLease(leader, follower);
        }
    }

    /** Lets a fault depose the leader. The TTL may grow by the time until the next one, and by an allowance. */
    private void failOver(long allowanceNanos, Runnable fault) {
        long term = awaitLeaderAfter(0).status().orElseThrow().term();
        long lostNanos = world.nowNanos();
        fault.run();
        awaitLeaderAfter(term);
        maxExtensionNanos += electedNanos - lostNanos + allowanceNanos;
    }

    private void restartGracefully(SimulatedNode node) {
        // It may win again, while the restarted servers are still connecting to each other.
        while (node == awaitLeaderAfter(0)) {
            failOver(0, () -> submit(node, new ClientRequest.TransferLeadership(Optional.empty())));
        }
        node.kill();
        node.start();
        world.demand(SETTLING, () -> node.leader().isPresent(), node + " found no leader");
        pass(random.nextLong(300 * MILLI));
    }

    private void holdAllMessages() {
        for (SimulatedNode from : cluster.nodes()) {
            othersThan(from)
                    .forEach(to -> cluster.network().clog(from.index(), to.index(), world.nowNanos() + OUTAGE_NANOS));
        }
    }

    private void restartUnderLease(SimulatedNode leader, SimulatedNode candidate) {
        cut(leader, candidate);
        pass(random.nextLong(300 * MILLI, 800 * MILLI));
        failOver(RECORD_NANOS, () -> {
            for (SimulatedNode node : othersThan(leader)) {
                if (node != candidate) {
                    cut(leader, node);
                    node.kill();
                    node.start();
                }
            }
        });
    }

    /** Waits for a leader of a later term that has committed its whole log. */
    private SimulatedNode awaitLeaderAfter(long term) {
        world.demand(
                SETTLING,
                () -> elected.flatMap(SimulatedNode::status)
                        .filter(status -> status.role() == Role.LEADER
                                && status.term() > term
                                && status.commitIndex() == status.lastIndex())
                        .isPresent(),
                "no leader was elected");
        return elected.orElseThrow();
    }

    private List<SimulatedNode> othersThan(SimulatedNode node) {
        return cluster.nodes().stream().filter(other -> other != node).toList();
    }

    private void cut(SimulatedNode one, SimulatedNode other) {
        cluster.network().cut(one.index(), other.index());
        cluster.network().cut(other.index(), one.index());
    }

    private static void submit(SimulatedNode node, ClientRequest request) {
        CompletableFuture<?> unused = node.submit(request);
    }

    private void pass(long nanos) {
        world.runUntil(world.nowNanos() + nanos);
    }

    /** A command is a TTL, and each result the deadline. A run is too short for a snapshot. */
    private static final class Timer extends CounterMachine {
        private long deadlineMillis = NO_DEADLINE;

        @Override
        public byte[] apply(LogEntry entry) {
            super.apply(entry);
            if (entry.type() == EntryType.COMMAND) {
                deadlineMillis = entry.timeMillis() + number(entry.payload());
            } else if (entry.timeMillis() >= deadlineMillis) {
                deadlineMillis = NO_DEADLINE;
            }
            return bytes(deadlineMillis);
        }

        @Override
        public long nextDeadlineMillis() {
            return deadlineMillis;
        }
    }
}
