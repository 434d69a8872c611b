package io.balsa.server.config;

import static io.balsa.server.config.ConfiguredCluster.steadily;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.balsa.raft.port.ClusterHealth;
import io.balsa.server.node.ServedNode;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Health agrees with what clients get, for random settings, with workers, and in the middle of a rollout. Either the start or a problem names a setting,
 * or all nodes serve: at first, and after as many failures as health has promised.
 */
@Tag("slow")
@Tag("processes")
@Timeout(TestTimeouts.TEST_SECONDS)
class HealthPromiseTest {
    private static final String MIN_NODES = "cap.availability.min_available_nodes";

    private static final String MAPS_APART = "exchanges no maps";

    /** Clusters mostly wait, so some run side by side. */
    private static final int CLUSTERS = 3;

    private static final int SEEDS = 6;

    /** These findings depend on the machine that runs the test. */
    private static final Set<String> OF_MACHINE = Set.of("disk", "memory", "log", "apply", "network");

    @TempDir
    private Path directory;

    @Test
    @Tag("random")
    void healthKeepsItsPromise() {
        checkAll(TestSeeds.upTo(SEEDS - 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    @Tag("full")
    void alsoWithMoreSeeds(long batch) {
        checkAll(LongStream.range(batch * SEEDS, (batch + 1) * SEEDS));
    }

    private void checkAll(LongStream seeds) {
        ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS);
        try {
            List<Future<?>> checks = seeds.<Future<?>>mapToObj(seed -> threads.submit(() -> check(seed)))
                    .toList();
            assertAll(checks.stream().map(check -> check::get));
        } finally {
            threads.shutdownNow();
        }
    }

    private void check(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = List.of(1, 3, 3, 3, 5).get(random.nextInt(5));
        int size = Math.max(2, Math.min(6, voters + random.nextInt(3)));
        List<Integer> order =
                new ArrayList<>(IntStream.rangeClosed(1, size).boxed().toList());
        Collections.shuffle(order, new Random(random.nextLong()));
        Set<Integer> rolledOut =
                Set.copyOf(order.subList(0, random.nextInt(3) == 0 ? size : 1 + random.nextInt(size - 1)));
        Collections.shuffle(order, new Random(random.nextLong()));
        Map<String, String> after = DrawnSettings.draw(random);
        Map<String, String> before =
                rolledOut.size() == size || random.nextInt(3) == 0 ? DrawnSettings.BASE : DrawnSettings.draw(random);
        try (ConfiguredCluster cluster =
                new ConfiguredCluster(directory.resolve("seed" + seed), voters, size - voters)) {
            dropRejected(cluster, before);
            dropRejected(cluster, after);
            cluster.start(number -> rolledOut.contains(number) ? after : before);
            if (Math.max(minNodes(before), minNodes(after)) > size) {
                steadily().untilAsserted(() -> assertThat(cluster.health().out())
                        .contains("does not serve writes", MIN_NODES));
                return;
            }
            steadily().untilAsserted(() -> assertHealthy(cluster));
            int promised = survives(await().until(cluster::health, health -> health.exitCode() == 0)
                    .json());
            cluster.assertServes();
            if (!cluster.sharesMaps()) {
                await().untilAsserted(() ->
                        assertThat(cluster.health().out()).contains(MAPS_APART, "cap.maps", "data_merge_strategy"));
            }
            if (promised > 0) {
                order.subList(0, promised).forEach(cluster::stop);
                steadily().untilAsserted(() -> cluster.running()
                        .get(0)
                        .run("health", "--survives=0")
                        .succeeded());
                cluster.assertServes();
            }
        } catch (IOException | RuntimeException | AssertionError failure) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure + "\n" + voters + " of " + size + " nodes vote, and " + order
                            + " fail in turn; " + rolledOut + " have " + after + ", the others " + before,
                    failure);
        }
    }

    /** Does what an operator would: removes the setting that the error names, until the file is accepted. */
    private static void dropRejected(ConfiguredCluster cluster, Map<String, String> settings) throws IOException {
        try {
            ServerConfig.read(cluster.write(1, settings));
        } catch (ConfigException rejected) {
            settings.remove(settings.keySet().stream()
                    .filter(rejected.getMessage()::contains)
                    .min(Comparator.comparingInt(rejected.getMessage()::indexOf))
                    .orElseThrow(() -> rejected));
            dropRejected(cluster, settings);
        }
    }

    /** The command, HTTP and Java agree, and the only findings name a setting that lowers the failure tolerance, or keeps maps apart. */
    private static void assertHealthy(ConfiguredCluster cluster) {
        Map<String, Object> verdict = cluster.health().json();
        for (ServedNode served : cluster.running()) {
            ClusterHealth seen = served.node().clusterHealth();
            assertThat(seen.problems()).isEmpty();
            assertThat(seen.survives()).as("%s", seen).isEqualTo(survives(verdict));
            assertThat(served.node().health().findings())
                    .filteredOn(finding -> !OF_MACHINE.contains(finding.part()))
                    .filteredOn(
                            finding -> cluster.sharesMaps() || !finding.detail().contains(MAPS_APART))
                    .allMatch(finding -> finding.part().startsWith("needs-")
                            && finding.detail().startsWith("cap."));
        }
        assertThat(ConfiguredCluster.statusOf(cluster.node(1), "/v1/health?survives=" + survives(verdict)))
                .isEqualTo(200);
    }

    private static int survives(Map<String, Object> verdict) {
        return ((Number) verdict.get("survives")).intValue();
    }

    private static int minNodes(Map<String, String> settings) {
        return Integer.parseInt(settings.getOrDefault(MIN_NODES, "1"));
    }
}
