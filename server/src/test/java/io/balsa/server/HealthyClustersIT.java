package io.balsa.server;

import static io.balsa.server.support.YamlTree.at;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.balsa.lock.LeaderElection;
import io.balsa.lock.Partition;
import io.balsa.lock.PartitionListener;
import io.balsa.lock.Partitions;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.MeteredHost;
import io.balsa.server.support.Prometheus;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.SagaState;
import io.balsa.transaction.saga.Sagas;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes a cluster of servers and three hosts of many groups, which do everyday things.
 *
 * <p>A restart can't be sped up, so the rules are loaded twice. As delivered, they judge the whole run. With a second
 * for each minute, they judge the idle hour at its end, in which no condition may last.
 */
@Tag("processes")
@Tag("full")
class HealthyClustersIT {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final List<String> GROUPS =
            IntStream.range(0, 6).mapToObj(i -> "shard-" + i).toList();
    private static final int ELECTIONS = 6;
    private static final Duration TTL = JarProcess.PATIENCE;
    /** Longer than the delays of a busy machine, which would cause elections that do deserve an alert. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    private static final String WAIT = JarProcess.PATIENCE.toSeconds() + "s";

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, MeteredHost> hosts = new HashMap<>();
    private final Map<String, Integer> peerPorts = new HashMap<>();
    private final Map<String, Integer> httpPorts = new HashMap<>();
    private JarCluster servers;
    private Prometheus prometheus;

    @AfterEach
    void close() {
        assertSoftly(softly -> {
            opened.forEach(each -> softly.assertThatCode(each::close).doesNotThrowAnyException());
            hosts.values().forEach(MeteredHost::close);
        });
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRuleFiresAndEachPanelWorks() throws IOException {
        Host.requireCommand("prometheus");
        startClusters();
        startPrometheus();
        List<Session> sessions = List.of(connect(), connect());

        electLeadersWithStandbys(sessions);
        sharePartitions(sessions);
        runSagas(sessions.get(0));
        servers.cli("backup", "save", directory.resolve("test.backup").toString(), "--timeout", WAIT)
                .succeeded();
        restartServersInTurn(sessions.get(0));
        restartHostsInTurn();
        addVoters();
        // With the scaled rules, a minute is an hour.
        awaitSeries("min(balsa_raft_leader_unchanged_seconds) > 60");
        // Standbys must not fill the gauge, or they would hide a lock that is stuck.
        awaitSeries("count(max by (lock) (balsa_state_lock_wait_seconds)) == " + ELECTIONS);

        assertAll(this::assertNoAlertHasFired, this::awaitNoLastingCondition, () -> assertSoftly(this::checkPanels));
    }

    private void startClusters() throws IOException {
        servers = keep(JarCluster.of(directory, 3));
        servers.serveHttp();
        servers.addConfiguration("network:\n  election_timeout: " + ELECTION_TIMEOUT.toSeconds() + "s\n");
        servers.listWorker("w1");
        servers.startAll();
        for (String host : HOSTS) {
            peerPorts.put(host, LocalPorts.free());
            httpPorts.put(host, LocalPorts.free());
        }
        for (String host : HOSTS) {
            startHost(host);
        }
        GROUPS.forEach(group -> hosts.get("h1").groups().create(group, HOSTS).join());
    }

    private void startHost(String host) throws IOException {
        RaftGroups.Builder builder = RaftGroups.builder(host)
                .clusterId("shards")
                .options(raft -> raft.electionTimeout(ELECTION_TIMEOUT))
                .requestTimeout(JarProcess.PATIENCE)
                .dataDirectory(directory.resolve(host));
        HOSTS.forEach(member -> builder.member(member, "127.0.0.1:" + peerPorts.get(member)));
        hosts.put(
                host,
                new MeteredHost(builder, group -> group.state(Prices::new), new LargeVolume(), httpPorts.get(host)));
    }

    /** Has only a twentieth of its space left, which is far more than a node warns at. */
    private static final class LargeVolume extends File {
        LargeVolume() {
            super("large");
        }

        @Override
        public long getTotalSpace() {
            return 4000L << 30;
        }

        @Override
        public long getUsableSpace() {
            return 200L << 30;
        }
    }

    private void startPrometheus() throws IOException {
        String rules = Files.readString(Repository.file("deploy/monitoring/prometheus-alerts.yml"));
        Files.writeString(directory.resolve("delivered.yml"), rules);
        Files.writeString(
                directory.resolve("scaled.yml"),
                scaled(rules).replace("alert: Balsa", "alert: Scaled")
                        + "      - {record: evaluated, expr: vector(1)}\n");
        writeTargets();
        prometheus = keep(
                Prometheus.start(
                        directory,
                        """
                global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
                rule_files: [delivered.yml, scaled.yml]
                scrape_configs:
                  - job_name: balsa
                    file_sd_configs: [{files: [targets.yml], refresh_interval: 1s}]
                """));
        prometheus.awaitAnswer("query?query=sum(up)", "\"7\"");
        awaitSeries("balsa_raft_learner{node='w1'} == 1");
    }

    /**
     * Scales the windows, and the thresholds of 100 seconds or more. A sum of pauses may fill a fifth of its window,
     * since the machine is busy. Without its delay, an alert shows its condition at once.
     */
    private static String scaled(String rules) {
        return rules.replaceAll("\\[(\\d+)m]", "[$1s]")
                .replaceAll("_seconds(\\{[^}]*})?\\)* > \\d{3,}", "$0 / 60")
                .replaceAll("(_seconds_sum\\[(\\d+)s]\\) >) \\d+", "$1 $2 / 5")
                .replaceAll("(?m)^ +for: .*\n", "");
    }

    private void writeTargets() throws IOException {
        List<String> targets = Stream.concat(
                        servers.ids().stream().map(servers::httpAddress),
                        httpPorts.values().stream().map(port -> "127.0.0.1:" + port))
                .map(address -> "'" + address + "'")
                .toList();
        Path draft = Files.writeString(directory.resolve("targets.draft"), "- targets: " + targets + "\n");
        Files.move(draft, directory.resolve("targets.yml"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Session connect() {
        return keep(Session.connect(
                servers.addresses(),
                SessionOptions.builder()
                        .ttl(TTL)
                        .requestTimeout(JarProcess.PATIENCE)
                        .build()));
    }

    private void electLeadersWithStandbys(List<Session> sessions) {
        for (int i = 0; i < ELECTIONS; i++) {
            LeaderElection leader = keep(LeaderElection.of(sessions.get(0), "election-" + i, "a", TTL));
            keep(leader.campaign().join());
            Object unused = keep(LeaderElection.of(sessions.get(1), "election-" + i, "b", TTL))
                    .campaign();
            await().until(() -> leader.candidates().equals(List.of("b")));
        }
    }

    private void sharePartitions(List<Session> sessions) {
        PartitionListener idle = new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {}

            @Override
            public void onRevoked(Partition partition) {}
        };
        List<Partitions> instances = sessions.stream()
                .map(session -> keep(Partitions.of(session, "outbox", 8).join(idle)))
                .toList();
        await().until(() -> instances.stream().allMatch(each -> each.owned().size() == 4));
    }

    private void runSagas(Session session) {
        Saga<String> order = Saga.named("order")
                .neverRetry(IllegalArgumentException.class)
                .step("stock", call -> {}, call -> {})
                .finalStep("payment", call -> {
                    if (call.input().equals("declined")) {
                        throw new IllegalArgumentException("the card was declined");
                    }
                })
                .build();
        Sagas sagas = keep(Sagas.on(session, order));
        Map.of("paid", SagaState.DONE, "declined", SagaState.COMPENSATED).forEach((id, end) -> {
            sagas.start(order, id, id);
            assertThat(sagas.awaitEnd(order, id, JarProcess.PATIENCE).state()).isEqualTo(end);
        });
    }

    private void addVoters() throws IOException {
        for (String id : List.of("n4", "n5")) {
            servers.join(id);
            writeTargets();
            servers.cli("member", "add", id, servers.peerAddress(id), "--timeout", WAIT)
                    .succeeded();
            servers.cli("member", "promote", id, "--timeout", WAIT).succeeded();
        }
    }

    /** The leader goes first whenever it can, which causes the most elections. Writes are in flight at each stop. */
    private void restartServersInTurn(Session session) {
        List<String> remaining = new ArrayList<>(servers.ids());
        while (!remaining.isEmpty()) {
            String leader = servers.awaitLeader();
            String id = remaining.contains(leader) ? leader : remaining.get(0);
            remaining.remove(id);
            CompletableFuture<?>[] writes = IntStream.range(0, 2_000)
                    .mapToObj(i -> session.keyValues().putAsync("k" + i, new byte[16]))
                    .toArray(CompletableFuture[]::new);
            servers.stop(id);
            servers.start(id);
            CompletableFuture.allOf(writes).join();
            servers.cli("health", "--wait", WAIT).succeeded();
            awaitSeries("count(balsa_raft_leader_known{cluster='test'} == 1) == 4");
        }
    }

    private void restartHostsInTurn() throws IOException {
        for (String host : HOSTS) {
            hosts.remove(host).close();
            awaitSeries("up{instance='127.0.0.1:" + httpPorts.get(host) + "'} == 0");
            startHost(host);
            for (String group : GROUPS) {
                hosts.get(host)
                        .groups()
                        .group(group, Prices.class)
                        .orElseThrow()
                        .propose("tea=3.20".getBytes(UTF_8))
                        .join();
            }
            // The hosts balance their leaders, which causes further elections.
            awaitSeries("count(sum by (node) (balsa_raft_role{cluster='shards',role='leader'}) == 2) == 3");
        }
    }

    private void awaitSeries(String expression) {
        await(expression)
                .atMost(JarProcess.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> !prometheus.query(expression).isEmpty());
    }

    /** Processes that start together on a small machine do stand still. The scaled copy judges that rule. */
    private void assertNoAlertHasFired() throws IOException {
        assertThat(prometheus.queryRange("ALERTS{alertname='BalsaNodeIsDown',alertstate='pending'}"))
                .as("the rules have seen the restarts")
                .isNotEmpty();
        assertThat(prometheus.queryRange(
                        "ALERTS{alertname=~'Balsa.*',alertname!='BalsaStandsStill',alertstate='firing'}"))
                .as("the alerts that have fired")
                .isEmpty();
    }

    /**
     * A busy machine may cause a delay at any moment, and a missed scrape hides a condition for a moment. A false
     * condition of an idle cluster holds at most evaluations.
     */
    private void awaitNoLastingCondition() throws IOException {
        String lasting =
                "count_over_time(ALERTS{alertname=~'Scaled.*'}[30s]) > scalar(count_over_time(evaluated[30s])) / 2";
        awaitSeries("count_over_time(evaluated[30s])");
        await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> assertThat(prometheus.query(lasting))
                .as("the lasting conditions of an idle hour")
                .isEmpty());
        assertThat(prometheus.get("rules")).contains("ScaledIsDown").doesNotContain("\"lastError\"");
    }

    private void checkPanels(SoftAssertions softly) {
        Map<String, Object> dashboard =
                Cli.parseJson(String.join(" ", Repository.lines("deploy/monitoring/grafana-dashboard.json")));
        for (Object panel : (List<?>) at(dashboard, "panels")) {
            for (Object target : (List<?>) at(panel, "targets")) {
                String query = at(target, "expr").toString().replace("$__rate_interval", "15s");
                softly.check(() -> assertThat(prometheus.queryRange(query.replace("$cluster", "test")))
                        .as(query)
                        .isNotEmpty());
                // Only a coordination node has these metrics, and no request to a group has to fail.
                boolean mayBeEmpty = query.matches(".*balsa_(state|memory|connections|data|requests_failed)_.*");
                softly.check(() -> assertThat(prometheus.queryRange(query.replace("$cluster", "shards")))
                        .as(query)
                        .hasSizeGreaterThanOrEqualTo(mayBeEmpty ? 0 : 1));
            }
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }
}
