package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static io.balsa.simulation.internal.cluster.ReadingCluster.WRITE;
import static io.balsa.simulation.internal.cluster.ReadingCluster.submit;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The virtual time from the kill of a leader to its successor's first commit, and what a reset connection costs. */
@Tag("slow")
@Tag("background")
class SimulatedFailoversTest {
    private static final double TIMEOUT_NANOS = 500 * MILLI;
    private static final int SEEDS = 8;

    /** The state of one follower. Each seed picks the next follower, so the first candidate is among them. */
    enum Follower {
        HEALTHY,
        BEHIND,
        DOWN
    }

    private static ReadingCluster start(long seed, int voters, long delayMillis, double drift) {
        ReadingCluster group = new ReadingCluster(seed, voters, delayMillis * MILLI, MILLI, 0, drift);
        group.cluster.network().removeJitter();
        group.start();
        return group;
    }

    /** On the slow link, the pre-vote, the vote and the first entry take a round trip of 0.2 timeouts each. */
    @ParameterizedTest
    @CsvSource({
        "3, HEALTHY,  1, 0,     1.06",
        "5, HEALTHY,  1, 0,     1.06",
        "3, BEHIND,   1, 0,     1.12",
        "5, BEHIND,   1, 0,     1.12",
        "5, DOWN,     1, 0,     1.12",
        "3, HEALTHY,  1, 0.047, 1.2",
        "3, BEHIND,   1, 0.047, 1.25",
        "3, HEALTHY, 50, 0,     1.75",
        "5, HEALTHY, 50, 0,     1.75"
    })
    void aKilledLeaderIsReplacedInOneTermSoonAfterTheTimeout(
            int voters, Follower state, long delayMillis, double drift, double maxTimeouts) {
        double longest = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            ReadingCluster group = start(seed, voters, delayMillis, drift);
            SimulatedNode leader = group.leader();
            SimulatedNode follower = group.followers().get(seed % (voters - 1));
            Ledger ledger = group.cluster.ledger();
            if (state == Follower.DOWN) {
                follower.kill();
            } else if (state == Follower.BEHIND) {
                group.cluster.network().cut(leader.index(), follower.index());
            }
            long before = ledger.committedEntries();
            submit(leader, WRITE);
            group.await(() -> ledger.committedEntries() > before, "the leader has not committed");
            group.cluster.network().mendAll();
            long term = leader.status().orElseThrow().term();
            long killedNanos = group.world.nowNanos();

            leader.kill();
            group.await(() -> ledger.committedEntries() > before + 1, "no successor has committed");

            longest = Math.max(longest, (group.world.nowNanos() - killedNanos) / TIMEOUT_NANOS);
            assertThat(group.cluster.nodes())
                    .as("seed %d", seed)
                    .filteredOn(node -> !node.isDown())
                    .allMatch(node -> node.status().orElseThrow().term() <= term + 1);
        }
        System.out.println("longest simulated failover: " + longest + " election timeouts");
        assertThat(longest).isBetween(1.0, maxTimeouts);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void resetConnectionsToALiveLeaderCauseNoElection(int voters) {
        ReadingCluster group = start(1, voters, 1, 0.047);
        SimulatedNode leader = group.leader();
        long term = leader.status().orElseThrow().term();
        for (long outageMillis = 0; outageMillis <= 250; outageMillis += 25) {
            for (SimulatedNode follower : group.followers()) {
                group.cluster.network().cut(leader.index(), follower.index());
                follower.loseConnectionTo(leader);
                leader.loseConnectionTo(follower);
            }
            group.pass(outageMillis);
            group.cluster.network().mendAll();
            group.pass(1_030);
        }
        assertThat(group.leader()).isSameAs(leader);
        assertThat(leader.status().orElseThrow().term()).isEqualTo(term);
    }

    @Test
    void noLeaseOutlastsAnElectionAfterAReset() {
        for (long seed = 1; seed <= 24; seed++) {
            assertThat(SimulatedFailovers.run(seed).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
