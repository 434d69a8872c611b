package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Records;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with a low priority lets others campaign first. Its priority has no other effect. */
class ElectionPriorityTest {
    private static final int LOWEST_PRIORITY = 1;
    private static final long TIMEOUT = CoreCluster.ELECTION_TIMEOUT_MILLIS;
    private static final int SEEDS = 200;

    private static CoreOptions options(CoreOptions usual, int priority, long seed) {
        return Records.with(usual, Map.of("seed", seed, "electionPriority", priority));
    }

    /** Starts the servers n1, n2, n3 with these priorities. */
    private static CoreCluster start(long seed, int... priorities) {
        List<CoreOptions> options = new ArrayList<>();
        for (CoreOptions usual : CoreCluster.usualOptions(priorities.length)) {
            options.add(options(usual, priorities[options.size()], seed * priorities.length + options.size()));
        }
        CoreCluster cluster = new CoreCluster(options, new ClusterObserver() {});
        cluster.servers().forEach(CoreServer::start);
        return cluster;
    }

    private static CoreServer awaitLeader(CoreCluster cluster) {
        for (int round = 0; cluster.leader().isEmpty(); round++) {
            assertThat(round).isLessThan(1_000);
            cluster.run(10);
        }
        return cluster.leader().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {LOWEST_PRIORITY, 25, 50, 99, CoreOptions.HIGHEST_PRIORITY})
    void aServerWithALowerPriorityWaitsLonger(int priority) {
        long patience = TIMEOUT * (CoreOptions.HIGHEST_PRIORITY - priority) / CoreOptions.HIGHEST_PRIORITY;
        LongSummaryStatistics waits = LongStream.range(0, SEEDS)
                .map(seed -> start(seed, priority, priority, priority)
                        .server("n1")
                        .core()
                        .millisUntilTimeout())
                .summaryStatistics();
        // The timeouts are still random, within the length of an election timeout.
        assertThat(waits.getMin()).isBetween(TIMEOUT + patience, TIMEOUT + patience + TIMEOUT / 10);
        assertThat(waits.getMax()).isBetween(2 * TIMEOUT + patience - TIMEOUT / 10, 2 * TIMEOUT + patience - 1);
    }

    @Test
    void theServerWithTheHighestPriorityIsElected() {
        for (long seed = 0; seed < SEEDS; seed++) {
            CoreCluster cluster = start(seed, LOWEST_PRIORITY, CoreOptions.HIGHEST_PRIORITY, LOWEST_PRIORITY);
            assertThat(awaitLeader(cluster).id()).as("seed %d", seed).isEqualTo(NodeId.of("n2"));
        }
    }

    @Test
    void otherServersAreElectedWhileItIsDown() {
        for (long seed = 0; seed < SEEDS; seed++) {
            CoreCluster cluster = start(seed, LOWEST_PRIORITY, CoreOptions.HIGHEST_PRIORITY, LOWEST_PRIORITY);
            cluster.isolate(NodeId.of("n2"));
            assertThat(awaitLeader(cluster).id()).as("seed %d", seed).isNotEqualTo(NodeId.of("n2"));
        }
    }

    @Test
    void aServerWithAnOldLogIsNotElectedInSpiteOfItsPriority() {
        for (long seed = 0; seed < SEEDS; seed++) {
            CoreCluster cluster = start(seed, LOWEST_PRIORITY, CoreOptions.HIGHEST_PRIORITY, LOWEST_PRIORITY);
            cluster.given("n1", 1, 1, 2);
            cluster.given("n2", 1, 1);
            cluster.given("n3", 1, 1, 2);
            assertThat(awaitLeader(cluster).id()).as("seed %d", seed).isNotEqualTo(NodeId.of("n2"));
        }
    }
}
