package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static io.balsa.simulation.internal.cluster.ReadingCluster.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.Simulator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes in virtual time, on links that take many election timeouts of 500 ms for one message. */
@Tag("slow")
@Tag("background")
class SimulatedSlowFramesTest {
    private static final long ONE_MEGABIT = 125_000;
    private static final long TIMEOUT_MILLIS = 500;
    private static final ClientRequest LARGE = new ClientRequest.Propose(new byte[1_000_000]);

    private ReadingCluster group;
    private SimulatedNode leader;
    private long term;

    private void start(long seed, int voters, long delayMillis) {
        group = new ReadingCluster(seed, voters, delayMillis * MILLI, MILLI, 0);
        group.cluster.network().removeJitter();
        group.start();
        leader = group.leader();
        term = leader.status().orElseThrow().term();
    }

    private void limitLinksOf(SimulatedNode node, long bytesPerSecond) {
        for (SimulatedNode other : group.cluster.nodes()) {
            group.cluster.network().trickling().limit(node.index(), other.index(), bytesPerSecond);
            group.cluster.network().trickling().limit(other.index(), node.index(), bytesPerSecond);
        }
    }

    /** Returns the virtual milliseconds until a condition holds. */
    private long millisUntil(BooleanSupplier condition, String otherwise) {
        long startNanos = group.world.nowNanos();
        group.world.demand(Duration.ofMinutes(3), condition, otherwise);
        return (group.world.nowNanos() - startNanos) / MILLI;
    }

    private boolean follows(SimulatedNode node) {
        return node.status().orElseThrow().leader().map(LeaderHint::id).equals(Optional.of(leader.id()));
    }

    private boolean isReplaced() {
        return group.cluster.nodes().stream()
                .flatMap(node -> node.status().stream())
                .anyMatch(status -> status.role() == Role.LEADER && status.term() > term);
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 125000", "3, 70, 125000", "5, 25, 125000", "3, 25, 40000", "3, 25, 500000"})
    void aLargeEntryCausesNoElection(int voters, long delayMillis, long bytesPerSecond) {
        start(1, voters, delayMillis);
        limitLinksOf(leader, bytesPerSecond);

        CompletableFuture<ClientResponse> put = leader.submit(LARGE);
        long millis = millisUntil(
                () -> put.isDone() || !group.cluster.nodes().stream().allMatch(this::follows), "it has no response");

        assertThat(put.getNow(null)).isInstanceOf(ClientResponse.Applied.class);
        assertThat(millis).isGreaterThan(3 * TIMEOUT_MILLIS);
    }

    @Test
    void aStallInsideAFrameCausesNoElection() {
        start(1, 3, 25);
        limitLinksOf(leader, ONE_MEGABIT);
        CompletableFuture<ClientResponse> put = leader.submit(LARGE);
        group.pass(20);

        for (SimulatedNode follower : group.followers()) {
            group.cluster.network().trickling().stall(leader.index(), follower.index(), 3_000 * MILLI);
        }
        millisUntil(() -> put.isDone() || !group.cluster.nodes().stream().allMatch(this::follows), "no response");

        assertThat(put.getNow(null)).isInstanceOf(ClientResponse.Applied.class);
    }

    /** The whole transfer takes longer than signs of life count after one message. */
    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aReturningMemberCatchesUpAndKeepsItsLeader(boolean isNeededForTheQuorum) {
        start(1, 3, 70);
        SimulatedNode returning = group.followers().get(0);
        SimulatedNode other = group.followers().get(1);
        returning.kill();
        for (int i = 0; i < 6; i++) {
            submit(leader, LARGE);
            group.pass(1_000);
        }
        long goal = group.cluster.ledger().committedEntries();
        limitLinksOf(returning, ONE_MEGABIT);
        returning.start();
        millisUntil(() -> follows(returning), "it finds no leader");
        if (isNeededForTheQuorum) {
            other.kill();
        }

        long millis = millisUntil(
                () -> returning.status().orElseThrow().lastApplied() >= goal || !follows(returning) || !follows(leader),
                "it does not catch up");

        assertThat(returning.status().orElseThrow().lastApplied()).isGreaterThanOrEqualTo(goal);
        assertThat(millis).isGreaterThan(RaftCore.MAX_FRAME_DELAY_MILLIS);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE", "LINEARIZABLE"})
    void aSignOfLifeExtendsNoLeaseAndConfirmsNoRead(ReadConsistency consistency) {
        start(1, 3, 25);
        limitLinksOf(leader, ONE_MEGABIT);
        assertThat(leader.hasReadLease()).isTrue();
        submit(leader, LARGE);
        group.pass(TIMEOUT_MILLIS);

        CompletableFuture<ClientResponse> read =
                leader.submit(new ClientRequest.Read(consistency, 0, new byte[0], 60_000));
        for (int i = 0; i < 60; i++) {
            assertThat(leader.hasReadLease()).isFalse();
            group.pass(100);
        }

        assertThat(read.getNow(null) instanceof ClientResponse.Answer).isFalse();
        assertThat(group.cluster.nodes()).allMatch(this::follows);
    }

    enum Failure {
        KILLED,
        FROZEN,
        CUT_OFF,
        /** It can send, but not receive. */
        DEAF
    }

    /** Its kernel keeps sending the frame for seconds, unless the link is cut. */
    @ParameterizedTest
    @EnumSource
    void aLeaderThatFailsInsideAFrameIsGivenUpAfterTheUsualTimeout(Failure failure) {
        for (long seed = 1; seed <= 8; seed++) {
            failInsideAFrame(seed, failure);
        }
    }

    private void failInsideAFrame(long seed, Failure failure) {
        start(seed, 3, 5);
        List<SimulatedNode> followers = group.followers();
        limitLinksOf(leader, ONE_MEGABIT);
        submit(leader, LARGE);
        group.pass(2_000 + 7 * seed);
        assertThat(group.cluster.nodes()).allMatch(this::follows);
        for (SimulatedNode other : group.cluster.nodes()) {
            if (failure == Failure.CUT_OFF) {
                group.cluster.network().cut(leader.index(), other.index());
            }
            if (failure == Failure.CUT_OFF || failure == Failure.DEAF) {
                group.cluster.network().cut(other.index(), leader.index());
            }
        }
        if (failure == Failure.KILLED) {
            leader.kill();
        } else if (failure == Failure.FROZEN) {
            leader.pause(60_000 * MILLI);
        }

        long millis = millisUntil(() -> followers.stream().noneMatch(this::follows), "it is still followed");

        // That is the longest random timeout, and a round trip of the last sign of life.
        assertThat(millis).as("seed %d", seed).isLessThanOrEqualTo(2 * TIMEOUT_MILLIS + 20);
        millisUntil(this::isReplaced, "it was not replaced");
    }

    private void writeSteadily(int bytes) {
        CompletableFuture<?> unused = leader.submit(new ClientRequest.Propose(new byte[bytes]))
                .thenAccept(response -> {
                    if (response instanceof ClientResponse.Applied) {
                        group.world.after(MILLI, () -> writeSteadily(bytes));
                    }
                });
    }

    @Test
    void aLinkThatIsBusyForMinutesAboveTheMinimumRateCausesNoElection() {
        start(1, 3, 25);
        limitLinksOf(leader, 40_000);
        writeSteadily(200_000);

        group.pass(4 * RaftCore.MAX_FRAME_DELAY_MILLIS);

        assertThat(group.cluster.nodes()).allMatch(this::follows);
        assertThat(group.cluster.ledger().committedEntries()).isGreaterThan(20);
    }

    /** In all rows but the first, each message arrives within the bound. */
    @ParameterizedTest
    @CsvSource({"10000, 1000000", "5000, 100000", "25000, 200000"})
    void aLeaderWhoseLinksOnlyTrickleIsReplacedAfterTheBound(long bytesPerSecond, int commandBytes) {
        start(1, 3, 5);
        limitLinksOf(leader, bytesPerSecond);
        writeSteadily(commandBytes);

        long millis = millisUntil(this::isReplaced, "it was not replaced");

        assertThat(millis - RaftCore.MAX_FRAME_DELAY_MILLIS).isBetween(0L, 6 * TIMEOUT_MILLIS);
        CompletableFuture<ClientResponse> put = group.cluster.nodes().stream()
                .filter(node -> node != leader && node.status().orElseThrow().role() == Role.LEADER)
                .findFirst()
                .orElseThrow()
                .submit(ReadingCluster.WRITE);
        group.pass(TIMEOUT_MILLIS);
        assertThat(put.getNow(null)).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void slowLinksBreakNoInvariantDuringOtherFaults() {
        SimulationOptions options = SimulationOptions.builder()
                .faults(Set.of(Fault.TRICKLE))
                .chaos(Duration.ofSeconds(1))
                .build();
        for (long seed = 1; seed <= Long.getLong("trickle.seeds", 10); seed++) {
            assertThat(Simulator.run(seed, options).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
