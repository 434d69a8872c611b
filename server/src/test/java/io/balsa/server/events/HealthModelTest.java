package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.GroupMetrics;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HostUsage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.Verification;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Each condition, on each kind of node, reaches each output. The kinds run side by side, since the log waits before it reports some conditions. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class HealthModelTest {
    private final List<NodeTrio> trios = new ArrayList<>();
    private final Map<String, MeterRegistry> registries = new HashMap<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.raft");
    private final Level level = logger.getLevel();
    private final CompletableFuture<Boolean> hang = new CompletableFuture<>();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        for (NodeTrio.Kind kind : NodeTrio.Kind.values()) {
            NodeTrio trio = new NodeTrio(kind, directory);
            trios.add(trio);
            trio.start();
            for (int i = 0; i < 3; i++) {
                MeterRegistry registry = new SimpleMeterRegistry();
                trio.ask(i, NodeMetrics::new, GroupMetrics::new).bindTo(registry);
                registries.put(trio.name(i), registry);
            }
        }
    }

    @AfterEach
    void stop() {
        hang.complete(true);
        trios.forEach(NodeTrio::close);
        logger.detachAppender(log);
        logger.setLevel(level);
    }

    @Test
    void eachConditionReachesEachOutput() throws Exception {
        trios.forEach(this::causeWarnings);
        for (NodeTrio trio : trios) {
            String node = "node " + trio.name(2);
            expect(trio, "certificate", false, "the certificate of " + node + " ends in 4 days");
            expect(trio, "service", false, "'mail' of " + node + " is unhealthy: its check fails");
            expect(trio, "service", false, "'search' of " + node + " is unhealthy: its check has not returned");
            if (trio.kind == NodeTrio.Kind.COORDINATION) {
                expect(trio, "state", false, "MiB that " + node + " has for it");
            } else {
                expect(trio, "listener", false, node + " has been calling a listener");
            }
            expect(trio, "disk", false, "When it is full, " + node + " stops");
        }
        for (NodeTrio trio : trios) {
            expect(trio, "memory", false, "node " + trio.name(2) + " uses ");
            // Warnings cost neither readiness nor the leadership.
            trio.raft(2).awaitReady(NodeTrio.WAIT);
            await().until(() -> {
                Stream.of(0, 1).forEach(i -> trio.raft(i)
                        .transferLeadership(Optional.of(trio.raft(2).id()))
                        .join());
                return trio.raft(2).status().role() == Role.LEADER;
            });
        }
        hang.complete(true);
        for (NodeTrio trio : trios) {
            await().untilAsserted(() ->
                    assertThat(verdict(trio, 0).warnings()).noneMatch(warning -> warning.contains("'search'")));
            trio.corrupt(2);
            trio.verifyUntil(2, Verification.Status.DIFFERS);
            expect(trio, "digest", true, "node " + trio.name(2) + " has failed a verification");
            expectHalt(trio);
        }
        for (NodeTrio trio : trios) {
            expectMissingVoter(trio);
        }
        for (NodeTrio trio : trios) {
            expectInProcess(trio, 0, "leader", false, "Node " + trio.name(0) + " does not reach");
            expectLogged("Node " + trio.name(0) + " does not reach");
            assertThat(trio.balsaHealth().exitCode()).isEqualTo(98);
        }
    }

    private void causeWarnings(NodeTrio trio) {
        trio.fake(2, "directory", Optional.of(new File("nearly-full") {
            @Override
            public long getUsableSpace() {
                return 1 << 20;
            }

            @Override
            public long getTotalSpace() {
                return 100 << 20;
            }
        }));
        NodeServices services = trio.ask(2, CoordinationNode::services, RaftGroup::services);
        services.configureChecks(Duration.ofMillis(250), Duration.ofSeconds(2), 1);
        services.register("mail", "a component", () -> false);
        services.register("search", "another", hang::get);
        if (trio.kind == NodeTrio.Kind.COORDINATION) {
            MemoryShare watches =
                    CoordinationNodeAccess.running(trio.node(2)).memory().share(MemoryBudget.Use.WATCHES);
            watches.measure(watches::limitBytes);
            try (Session client = trio.node(0).openSession(trio.sessionOptions())) {
                for (int i = 0; i < 35; i++) {
                    client.keyValues().put("key" + i, new byte[100_000]);
                }
            }
        } else {
            MemoryUse full = new MemoryUse(1, List.of(new MemoryUse.Share("responses", 1, 1)), List.of());
            Supplier<HostUsage> meters = () -> new HostUsage(Optional.empty(), full, new ConnectionCounts(0, 1, 0));
            trio.fake(2, "meters", meters);
            trio.group(2).onLeaderChange(leader -> hang.join());
        }
    }

    private void expectHalt(NodeTrio trio) throws Exception {
        assertThat(state(trio, 2).status()).isEqualTo(NodeState.Status.RUNNING);
        trio.halt(2);
        expectInProcess(trio, 2, "halt", true, "has halted: planted");
        expectLogged("node " + trio.name(2) + " halts");
        assertThat(state(trio, 2).status()).isEqualTo(NodeState.Status.FAILED);
        expectForOperators(trio, false, trio.name(2));
        trio.stop(2);
    }

    /** Then stops a second voter. */
    private void expectMissingVoter(NodeTrio trio) throws Exception {
        for (int i : List.of(0, 1)) {
            expectInProcess(trio, i, "contact", false, "node " + trio.name(2) + " does not answer");
            await().until(
                            () -> verdict(trio, i),
                            health -> health.working() == 2 && health.survives() == 0 && !health.isHealthy());
            await().until(() ->
                    state(trio, i).members().get(NodeId.of(trio.name(1 - i))).status() == NodeState.Status.RUNNING);
            NodeState.Member lost = state(trio, i).members().get(NodeId.of(trio.name(2)));
            assertThat(lost.status()).isEqualTo(NodeState.Status.UNKNOWN);
            assertThat(lost.lastSeen().orElseThrow()).isPositive();
            trio.raft(i).awaitReady(NodeTrio.WAIT);
        }
        expectForOperators(trio, false, trio.name(2));
        // It becomes a warning only later; see EventsTest.
        expectLogged(Level.INFO, "node " + trio.name(2) + " has not answered for");
        RaftNode closed = trio.raft(1);
        trio.stop(1);
        assertThat(closed.nodeState().status()).isEqualTo(NodeState.Status.STOPPED);
        assertThat(closed.clusterHealth().problems()).singleElement().asString().contains(trio.name(1), "was closed");
    }

    /** A finding of the last member, which the first one reports too. */
    private void expect(NodeTrio trio, String part, boolean isProblem, String text) {
        expectInProcess(trio, 2, part, isProblem, text);
        expectLogged(text);
        await().untilAsserted(() -> {
            ClusterHealth verdict = verdict(trio, 0);
            assertThat(isProblem ? verdict.problems() : verdict.warnings())
                    .as(text)
                    .anyMatch(line -> line.contains(text));
            assertThat(verdict.isHealthy()).isEqualTo(!isProblem);
        });
        assertThat(expectForOperators(trio, !isProblem, text)).containsOnlyOnce(text);
    }

    private void expectInProcess(NodeTrio trio, int i, String part, boolean isProblem, String text) {
        await().untilAsserted(() -> {
            assertThat(trio.ask(i, CoordinationNode::health, RaftGroup::health).findings())
                    .as(text)
                    .anyMatch(finding -> finding.part().equals(part)
                            && finding.isProblem() == isProblem
                            && finding.detail().contains(text));
            assertThat(registries
                            .get(trio.name(i))
                            .get("balsa.health")
                            .tag("part", part)
                            .gauge()
                            .value())
                    .as(text)
                    .isEqualTo(isProblem ? 2 : 1);
        });
    }

    private void expectLogged(String text) {
        expectLogged(Level.WARN, text);
    }

    private void expectLogged(Level minimum, String text) {
        await(text).until(() -> log.list.stream()
                .anyMatch(line -> line.getLevel().isGreaterOrEqual(minimum)
                        && line.getFormattedMessage().contains(text)));
    }

    /** Returns the output of the command. */
    private static String expectForOperators(NodeTrio trio, boolean isHealthy, String text) {
        if (trio.kind == NodeTrio.Kind.COORDINATION) {
            await(text)
                    .until(
                            () -> trio.http(0).get("/v1/health"),
                            page -> page.status() == (isHealthy ? 200 : 503)
                                    && page.json().toString().contains(text));
        }
        return await(text)
                .until(
                        trio::balsaHealth,
                        result -> result.exitCode() == (isHealthy ? 0 : 101)
                                && result.out().contains(text))
                .out();
    }

    private static ClusterHealth verdict(NodeTrio trio, int i) {
        return trio.ask(i, CoordinationNode::clusterHealth, RaftGroup::clusterHealth);
    }

    private static NodeState state(NodeTrio trio, int i) {
        return trio.ask(i, CoordinationNode::nodeState, RaftGroup::nodeState);
    }
}
