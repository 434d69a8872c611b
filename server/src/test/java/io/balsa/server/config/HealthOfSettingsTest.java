package io.balsa.server.config;

import static io.balsa.server.config.ConfiguredCluster.statusOf;
import static io.balsa.server.config.ConfiguredCluster.steadily;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.node.ServedNode;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What health says beyond the failures that {@link HealthPromiseTest} causes, and the rollouts that it rarely draws. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class HealthOfSettingsTest {
    @TempDir
    private Path directory;

    private ConfiguredCluster cluster;

    private void start(int voters, int workers, IntFunction<Map<String, String>> settings) throws IOException {
        cluster = new ConfiguredCluster(directory, voters, workers);
        cluster.start(settings);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aWorkerCountsAsANodeAndAsACopy() throws IOException {
        start(
                1,
                2,
                number -> Map.of("cap.availability.min_available_nodes", "2", "consistency.replication_factor", "3"));
        cluster.stop(3);
        expect(true, "writes get only 2 copies, but cap.consistency.replication_factor is 3; start or reconnect n3");
        cluster.assertServes();

        cluster.stop(2);
        expect(
                false,
                "n1 does not serve writes: it reaches 1 of 3 nodes, and cap.availability.min_available_nodes is 2");
        await("ready for reads").until(() -> statusOf(cluster.node(1), "/readyz") == 200);
    }

    @ParameterizedTest
    @CsvSource({"cap.consistency.write_consistency, all", "cap.strategy, ca"})
    void aSettingThatNeedsAllVotersToleratesNoFailure(String key, String value) throws IOException {
        start(3, 0, number -> Map.of(key, value));
        expect(true, "need 3 working voters");
        assertThat(cluster.health().json()).containsEntry("survives", 0);

        cluster.stop(3);
        expect(false, "it reaches 2 of 3 nodes, and " + key + " is " + value + "; start or reconnect n3");
        assertThat(cluster.node(1).run("health", "--survives=0").exitCode()).isNotZero();
        // A load balancer would otherwise cut off the renewals of held locks.
        steadily().until(() -> statusOf(cluster.node(1), "/readyz") == 200);
    }

    @Test
    void aDegradedLeaderIsUnhealthyButReady() throws IOException {
        start(1, 0, number -> Map.of("cap.availability.degradation.degradation_strategy", "cache_only"));
        cluster.assertServes();
        cluster.node(1).run("cap", "degrade", "n1").succeeded();
        expect(false, "degradation_strategy is cache_only");
        await().until(() -> statusOf(cluster.node(1), "/readyz") == 200);
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({"cp, last_write_wins", "ap, conflict_free"})
    void aNodeThatSharesNoMapsIsNamed(String strategy, String merge) throws IOException {
        start(
                1,
                1,
                number -> number == 1
                        ? Map.of("cap.strategy", "ap", "consistency.write_consistency", "quorum")
                        : Map.of(
                                "cap.strategy",
                                strategy,
                                "cap.partition_tolerance.partition_recovery.data_merge_strategy",
                                merge));
        expect(true, "n1 exchanges no maps with n2");
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({
        "network.heartbeat_interval, 1, 1",
        "network.heartbeat_interval, 3, 1",
        "fault_tolerance.failure_detection.heartbeat_interval, 2, 3"
    })
    void aLongIntervalIsNoFailure(String key, int rolledOut, int leader) throws IOException {
        start(
                3,
                0,
                number -> number <= rolledOut
                        ? Map.of(key, "5s", "network.election_timeout", "10s")
                        : Map.of("cap.strategy", "cp"));
        await().untilAsserted(() -> {
            cluster.node(1).run("leader", "transfer", "--to=n" + leader).succeeded();
        });
        // Longer than the interval.
        steadily().during(Duration.ofSeconds(7)).untilAsserted(() -> assertThat(
                        cluster.node(leader).run("status", "--output=json").succeeded())
                .doesNotContain("\"quorum\":false"));
        cluster.assertServes();
    }

    /** The command, HTTP and Java agree. */
    private void expect(boolean isHealthy, String text) {
        ServedNode first = cluster.node(1);
        await().untilAsserted(() -> {
            assertThat(cluster.health().json())
                    .containsEntry("healthy", isHealthy)
                    .asString()
                    .contains(text);
            assertThat(first.node().clusterHealth())
                    .matches(health -> health.isHealthy() == isHealthy)
                    .asString()
                    .contains(text);
            assertThat(statusOf(first, "/v1/health")).isEqualTo(isHealthy ? 200 : 503);
        });
    }
}
