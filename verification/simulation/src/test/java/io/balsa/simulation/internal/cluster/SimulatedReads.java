package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static io.balsa.simulation.internal.cluster.ReadingCluster.WRITE;
import static io.balsa.simulation.internal.cluster.ReadingCluster.submit;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.SimulationResult;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * All members read every few milliseconds, while a leader is replaced without knowing it, and keeps one companion. Among random faults, a read
 * rarely meets that state. {@link SimulatedNode} checks each response.
 */
public final class SimulatedReads {
    /** Long enough for the other side to elect a leader and commit. */
    private static final long ABSENCE_MILLIS = 1_500;

    private enum Upset {
        SUSPENSION,
        /** The leader is alone, and then gets requests and echoes from before its suspension. */
        LATE_MESSAGES,
        /** Only the leader and the learner know that the learner replaces a voter. */
        JOINT_CONFIGURATION,
        LEADER_REMOVED,
        /** The leader does not hear of the election that it has asked for. */
        UNNOTICED_TRANSFER,
        /** The leader votes in that election, but the companion stays in the old term. */
        TRANSFER,
        /** The successor does not know of the last commit. */
        UNANNOUNCED_COMMIT,
        /** The companion gets duplicates of the responses to its earlier run. */
        RESTART
    }

    private final ReadingCluster group;
    private final SimulatedNetwork network;
    private final SplittableRandom random;
    private final SimulatedNode leader;
    private final SimulatedNode successor;
    private final SimulatedNode companion;
    private final Set<SimulatedNode> haveServed = new HashSet<>();
    private boolean isLeaderSuspended;
    private long served;

    private SimulatedReads(ReadingCluster group) {
        this.group = group;
        network = group.cluster.network();
        random = group.world.random("reads");
        leader = group.leader();
        successor = group.followers().get(0);
        companion = random.nextInt(3) == 0 ? group.learner() : group.followers().get(1);
    }

    /** Runs a seed. Any 24 consecutive seeds have each fault with three, four and five voters. The result's operations are the served reads. */
    public static SimulationResult run(long seed) {
        Upset upset = Upset.values()[Math.floorMod(seed, Upset.values().length)];
        ReadingCluster group = new ReadingCluster(
                seed, 3 + Math.floorMod(seed, 3), 4 * MILLI, 8 * MILLI, upset == Upset.RESTART ? 500 : 20);
        return group.run(() -> new SimulatedReads(group).play(upset));
    }

    private long play(Upset upset) {
        group.cluster.nodes().forEach(this::keepReading);
        for (int i = 0; i < 5; i++) {
            submit(leader, WRITE);
            group.pass(random.nextInt(40));
        }
        group.pass(200);
        inject(upset);
        group.pass(500);
        network.mendAll();
        haveServed.clear();
        group.await(
                () -> group.cluster.ledger().configuration().members().stream()
                        .map(group.cluster::node)
                        .allMatch(haveServed::contains),
                "a member served no read after " + upset);
        return served;
    }

    private void keepReading(SimulatedNode node) {
        group.world.after(random.nextLong(12 * MILLI), () -> keepReading(node));
        if (node == leader && isLeaderSuspended) {
            return; // So many reads would pile up that their rounds no longer overlap.
        }
        CompletableFuture<?> unused = node.submit(ReadingCluster.read(ReadConsistency.LINEARIZABLE))
                .thenAccept(response -> {
                    if (response instanceof ClientResponse.Answer) {
                        haveServed.add(node);
                        served++;
                    }
                });
    }

    private void inject(Upset upset) {
        switch (upset) {
            case SUSPENSION -> suspendLeaderBeside(companion);
            case LATE_MESSAGES -> {
                long arrivalNanos = group.world.nowNanos() + (ABSENCE_MILLIS + 150) * MILLI;
                forLinksOf(List.of(leader), (inside, outside) -> network.clog(outside, inside, arrivalNanos));
                group.pass(20);
                suspendLeaderBeside(leader);
            }
            case JOINT_CONFIGURATION -> {
                forLinksOf(List.of(leader, group.learner()), this::cut);
                change(new MembershipChange.Replace(
                        successor.id(), group.learner().id()));
                group.pass(50);
                suspendLeaderBeside(group.learner());
            }
            case LEADER_REMOVED -> {
                change(new MembershipChange.Remove(leader.id()));
                group.await(
                        () -> !leader.status().orElseThrow().configuration().isVoter(leader.id()),
                        "the leader was not removed");
                suspendLeaderBeside(companion);
            }
            case UNNOTICED_TRANSFER -> {
                forLinksOf(List.of(leader, companion), (inside, outside) -> network.cut(outside, inside));
                transfer();
            }
            case TRANSFER -> {
                cut(companion.index(), successor.index());
                transfer();
                group.await(() -> leader.status().orElseThrow().role() != Role.LEADER, "the leader did not step down");
                cut(leader.index(), successor.index());
            }
            case UNANNOUNCED_COMMIT -> {
                submit(leader, WRITE);
                group.pass(2);
                forLinksOf(List.of(leader), network::cut);
                group.pass(ABSENCE_MILLIS);
            }
            case RESTART -> {
                companion.kill();
                companion.start();
                group.await(() -> companion.leader().isPresent(), "the restarted server found no leader");
                group.pass(50);
                cut(leader.index(), companion.index());
                submit(leader, WRITE);
            }
        }
    }

    private void suspendLeaderBeside(SimulatedNode other) {
        forLinksOf(List.of(leader, other), this::cut);
        leader.suspend(ABSENCE_MILLIS * MILLI);
        isLeaderSuspended = true;
        group.pass(ABSENCE_MILLIS);
        isLeaderSuspended = false;
    }

    private void change(MembershipChange change) {
        submit(leader, new ClientRequest.ChangeMembership(change));
    }

    private void transfer() {
        submit(leader, new ClientRequest.TransferLeadership(Optional.of(successor.id())));
    }

    /** Visits the links from one side of a partition to the other. */
    private void forLinksOf(List<SimulatedNode> side, BiConsumer<Integer, Integer> action) {
        for (SimulatedNode outside : group.cluster.nodes()) {
            if (!side.contains(outside)) {
                side.forEach(inside -> action.accept(inside.index(), outside.index()));
            }
        }
    }

    private void cut(int one, int other) {
        network.cut(one, other);
        network.cut(other, one);
    }
}
