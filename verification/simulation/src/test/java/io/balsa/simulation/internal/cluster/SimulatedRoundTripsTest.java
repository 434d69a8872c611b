package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a call costs in round trips and messages, in virtual time and with the same delay on every link. */
@Tag("slow")
@Tag("background")
class SimulatedRoundTripsTest {
    private static final ClientRequest READ = ReadingCluster.read(ReadConsistency.LINEARIZABLE);
    private static final int ROUND_TRIPS = 50;

    enum Site {
        LEADER,
        FOLLOWER,
        LEARNER
    }

    private ReadingCluster group;
    private long roundTripMillis;

    @ParameterizedTest(name = "{2} on a {1} of {0} voters: {3}")
    @CsvSource({
        "3, LEADER, LINEARIZABLE, 1",
        "3, LEADER, LEASE, 0",
        "3, FOLLOWER, LINEARIZABLE, 1",
        "3, FOLLOWER, LEASE, 1",
        "3, FOLLOWER, LOCAL, 0",
        "3, LEARNER, LINEARIZABLE, 2",
        "1, LEARNER, LINEARIZABLE, 1",
        "2, FOLLOWER, LINEARIZABLE, 1",
        "4, FOLLOWER, LINEARIZABLE, 2",
        "5, LEADER, LINEARIZABLE, 1",
        "5, FOLLOWER, LINEARIZABLE, 2"
    })
    void aReadTakesItsRoundTrips(int voters, Site site, ReadConsistency consistency, double roundTrips) {
        for (int millis : List.of(20, 40, 100)) {
            for (int count : List.of(1, 16)) {
                start(voters, millis);
                Callers readers = new Callers(site, ReadingCluster.read(consistency), count, millis * MILLI);
                run();
                assertThat(readers.median())
                        .as("%d callers at %d ms", count, millis)
                        .isBetween(roundTrips, roundTrips + 0.2);
            }
        }
    }

    @Test
    void readsAndProposalsDoNotDelayEachOther() {
        start(3, 20);
        List<Callers> all = List.of(
                new Callers(Site.LEADER, ReadingCluster.WRITE, 16, 20 * MILLI),
                new Callers(Site.LEADER, READ, 16, 20 * MILLI),
                new Callers(Site.FOLLOWER, READ, 16, 20 * MILLI));
        run();
        assertThat(all).allSatisfy(callers -> assertThat(callers.median()).isBetween(1.0, 1.2));
    }

    /** A round is six messages, a request two, and each serves at least half of the reads. The rest is heartbeats and health reports. */
    @ParameterizedTest(name = "{0} at {1} ms")
    @CsvSource({"LEADER, 1, 7", "LEADER, 4, 7", "LEADER, 20, 7", "FOLLOWER, 1, 4", "FOLLOWER, 20, 4", "LEARNER, 20, 9"})
    void manyReadsInFlightShareTheirMessages(Site site, int millis, double messagesPer128Reads) {
        start(3, millis);
        long before = group.cluster.network().messages();
        Callers readers = new Callers(site, READ, 256, MILLI);
        run();
        long messages = group.cluster.network().messages() - before;
        assertThat(128.0 * messages / readers.nanos.size()).isLessThan(messagesPer128Reads);
    }

    enum Outcome {
        SERVED,
        TIMED_OUT,
        REJECTED
    }

    @ParameterizedTest
    @EnumSource
    void roundsOverlapAgainAfterABurst(Outcome outcome) {
        start(3, 20);
        SimulatedNode follower = group.followers().get(0);
        switch (outcome) {
            case SERVED -> {}
            case TIMED_OUT ->
                group.cluster.network().cut(follower.index(), group.leader().index());
            case REJECTED -> group.cluster.network().cut(group.leader().index(), follower.index());
        }
        for (int i = 0; i < 256; i++) {
            ReadingCluster.submit(follower, READ);
        }
        group.pass(2_000);
        group.cluster.network().mendAll();
        group.pass(1_000);
        Callers readers = new Callers(Site.FOLLOWER, READ, 16, 20 * MILLI);
        run();
        assertThat(readers.median()).isBetween(1.0, 1.2);
    }

    private void start(int voters, long millis) {
        roundTripMillis = millis;
        group = new ReadingCluster(1, voters, millis * MILLI / 2, MILLI, 0);
        group.cluster.network().removeJitter();
        group.start();
    }

    private void run() {
        group.pass(ROUND_TRIPS * roundTripMillis);
    }

    /** Callers that block, and pause at random between their calls. */
    private final class Callers {
        private final SplittableRandom random = group.world.random("callers");
        private final List<Long> nanos = new ArrayList<>();
        private final List<ClientResponse> failures = new ArrayList<>();

        Callers(Site site, ClientRequest request, int count, long maxPauseNanos) {
            SimulatedNode node =
                    switch (site) {
                        case LEADER -> group.leader();
                        case FOLLOWER -> group.followers().get(0);
                        case LEARNER -> group.learner();
                    };
            for (int i = 0; i < count; i++) {
                keepCalling(node, request, maxPauseNanos);
            }
        }

        private void keepCalling(SimulatedNode node, ClientRequest request, long maxPauseNanos) {
            group.world.after(random.nextLong(maxPauseNanos), () -> {
                long beganNanos = group.world.nowNanos();
                CompletableFuture<?> unused = node.submit(request).thenAccept(response -> {
                    if (response instanceof ClientResponse.Answer || response instanceof ClientResponse.Applied) {
                        nanos.add(group.world.nowNanos() - beganNanos);
                        keepCalling(node, request, maxPauseNanos);
                    } else {
                        failures.add(response);
                    }
                });
            });
        }

        /** In round trips. */
        double median() {
            assertThat(failures).isEmpty();
            return (double) nanos.stream().sorted().toList().get(nanos.size() / 2) / (roundTripMillis * MILLI);
        }
    }
}
