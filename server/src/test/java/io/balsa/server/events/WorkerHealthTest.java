package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What operators learn about a cluster of one voter and one worker. */
@Tag("slow")
class WorkerHealthTest {
    private final String voterAddress = "127.0.0.1:" + LocalPorts.free();
    private final String workerAddress = "127.0.0.1:" + LocalPorts.free();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.raft");
    private final Level level = logger.getLevel();

    @TempDir
    private Path directory;

    @BeforeEach
    void captureLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
        logger.setLevel(level);
    }

    @Test
    void aSmallWorkerIsAWarningThatOutlivesItAndLowersNoQuota() {
        String small = "node w1 has 2.0 MiB for the replicated state, but the voters accept 16.0 MiB";
        try (CoordinationNode voter = node("v1").start()) {
            try (CoordinationNode worker = node("w1").maxStateBytes(2 << 20).start();
                    Session session = voter.openSession()) {
                awaitWarnings(voter, small);
                awaitWarnings(worker, small);
                await().until(() -> !logged(small).isEmpty());
                assertThat(gauge(worker, "balsa.health", "part", "heap")).isOne();
                assertThat(gauge(worker, "balsa.raft.learner")).isOne();
                assertThat(gauge(voter, "balsa.raft.learner")).isZero();
                assertThat(gauge(voter, "balsa.raft.follower.learner", "member", "w1"))
                        .isOne();
                for (int key = 0; key < 10; key++) {
                    session.keyValues().put("key" + key, new byte[400_000]);
                }
            }
            awaitWarnings(voter, small, "node w1 does not answer. It does not vote");
            // As with the same -Xmx and another garbage collector.
            try (CoordinationNode worker = node("w1").maxStateBytes(15 << 20).start()) {
                worker.awaitReady(TestTimeouts.DEFAULT);
                await().untilAsserted(() -> assertThat(voter.health().findings())
                        .noneMatch(finding -> List.of("heap", "contact").contains(finding.part())));
            }
        }
    }

    @Test
    void aWorkerWithoutALeaderClaimsNothingAboutTheCluster() {
        try (CoordinationNode worker = node("w1").start()) {
            try (CoordinationNode voter = node("v1").start()) {
                voter.awaitReady(TestTimeouts.DEFAULT);
                worker.awaitReady(TestTimeouts.DEFAULT);
                await().until(() -> worker.members().isLearner(worker.id()));
            }
            await().untilAsserted(() -> assertThat(worker.health().findings().toString())
                    .contains("node w1 reaches no leader", "the cluster may still work", "the network to v1")
                    .doesNotContain("no writes"));
        }
    }

    @Test
    void theOnlyVoterWarnsUntilItCannotBootstrapAgain() {
        try (CoordinationNode voter = node("v1").start()) {
            voter.awaitReady(TestTimeouts.DEFAULT);
        }
        try (CoordinationNode voter = node("v1").join().start()) {
            voter.awaitReady(TestTimeouts.DEFAULT);
        }
        try (CoordinationNode wiped =
                node("v1").dataDirectory(directory.resolve("new")).join().start()) {
            assertThat(wiped.members().voters()).isEmpty();
        }
        node("w1").start().close();
        assertThat(logged("it is the only voter")).singleElement().asString().contains("node v1", "join()");
    }

    private CoordinationNode.Builder node(String id) {
        return CoordinationNode.builder(id)
                .member("v1", voterAddress)
                .worker("w1", workerAddress)
                .maxStateBytes(16 << 20)
                .dataDirectory(directory.resolve(id));
    }

    private List<String> logged(String text) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(text))
                .toList();
    }

    private static void awaitWarnings(CoordinationNode node, String... texts) {
        await().untilAsserted(() -> {
            assertThat(node.clusterHealth().isHealthy()).isTrue();
            assertThat(node.clusterHealth().warnings().toString()).contains(texts);
            assertThat(Cli.runAt(node.clientAddress(), "health").succeeded()).contains(texts);
        });
    }

    private static double gauge(CoordinationNode node, String name, String... tags) {
        MeterRegistry registry = new SimpleMeterRegistry();
        new NodeMetrics(node).bindTo(registry);
        // This read measures the followers.
        assertThat(registry.get("balsa.raft.members").gauge().value()).isEqualTo(2);
        return registry.get(name).tags(tags).gauge().value();
    }
}
