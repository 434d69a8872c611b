package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alert rules and the dashboard use metrics that exist. */
@Tag("slow")
class MonitoringFilesTest {
    private static final Pattern METRIC = Pattern.compile("\\b(balsa|jvm|disk|process|system)_[a-z0-9_]+");
    private static final Pattern DOCUMENTED = Pattern.compile("`(balsa_[a-z0-9_]+)");

    @Test
    void eachMetricOfTheRulesAndOfTheDashboardIsServed(@TempDir Path directory) {
        Set<String> used = new TreeSet<>();
        used.addAll(metrics("deploy/monitoring/prometheus-alerts.yml", "expr:"));
        used.addAll(metrics("deploy/monitoring/grafana-dashboard.json", "\"expr\":"));
        assertThat(used).contains("balsa_raft_leader_known", "balsa_data_size_bytes", "disk_free_bytes");

        String first = "127.0.0.1:" + LocalPorts.free();
        String second = "127.0.0.1:" + LocalPorts.free();
        try (CoordinationNode n1 = start("n1", first, second);
                CoordinationNode n2 = start("n2", first, second);
                MetricsPage page = new MetricsPage(directory, Duration.ofMillis(1))) {
            CoordinationNode leader = await().atMost(JarProcess.PATIENCE)
                    .until(
                            () -> Stream.of(n1, n2)
                                    .filter(node -> node.status().role() == Role.LEADER)
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            page.show(leader);
            try (Session holder = leader.openSession();
                    Session waiter = leader.openSession()) {
                LockRequest lock = LockRequest.exclusive("l", Duration.ofMinutes(5));
                holder.locks().acquire(lock);
                // Ends with its session.
                Object unused = waiter.locks().acquireAsync(lock.waiting(Duration.ofMinutes(5)));
                // A lock is shown when a client has waited for a second by the clock of the cluster, which writes
                // advance.
                await().atMost(JarProcess.PATIENCE).untilAsserted(() -> {
                    holder.keyValues().put("k", new byte[0]);
                    Set<String> served = served(page);
                    assertThat(served).containsAll(used);
                    assertThat(documented()).isEqualTo(ofBalsa(served));
                });
            }
        }
    }

    @Test
    @Tag("case-108")
    void eachAlertFires() throws IOException, InterruptedException {
        assertRuleTestsPass(Repository.file("deploy/monitoring/prometheus-alerts-test.yml"));
    }

    @Test
    void theLockRuleFiresOnceUncommentedButNotForItsExclusions(@TempDir Path directory)
            throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("rules.yml"),
                Files.readString(Repository.file("deploy/monitoring/prometheus-alerts.yml"))
                        .replaceAll("(?m)^( +)#(- alert: |  )", "$1$2"));
        assertRuleTestsPass(
                Files.writeString(
                        directory.resolve("test.yml"),
                        """
                        rule_files: [rules.yml]
                        tests:
                          - interval: 1m
                            input_series:
                              - {series: 'balsa_state_lock_wait_seconds{lock="my-application"}', values: '0+60x11'}
                              - {series: 'balsa_state_lock_wait_seconds{lock="election-1"}', values: '0+60x11'}
                              - {series: 'balsa_state_lock_wait_seconds{lock="busy"}', values: '600x11'}
                              - {series: 'balsa_state_lock_wait_seconds{lock="stuck"}', values: '0+60x11'}
                            promql_expr_test:
                              - expr: 'count by (lock) (ALERTS{alertname="BalsaLockWaitIsLong",alertstate="firing"})'
                                eval_time: 11m
                                exp_samples: [{labels: '{lock="stuck"}', value: 1}]
                        """));
    }

    private static void assertRuleTestsPass(Path tests) throws IOException, InterruptedException {
        Host.requireCommand("promtool");
        Process promtool = new ProcessBuilder("promtool", "test", "rules", tests.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    /** The election timeout is longer than the delays of a busy machine, so the leader that is shown stays. */
    private static CoordinationNode start(String id, String first, String second) {
        return CoordinationNode.builder(id)
                .member("n1", first)
                .member("n2", second)
                .electionTimeout(Duration.ofSeconds(5))
                .inMemory()
                .start();
    }

    private static Set<String> metrics(String file, String marker) {
        Set<String> names = new TreeSet<>();
        for (String line : Repository.lines(file)) {
            if (line.strip().startsWith(marker)) {
                Matcher metric = METRIC.matcher(line);
                while (metric.find()) {
                    names.add(metric.group());
                }
            }
        }
        return names;
    }

    /** The names of all lines that have a value. */
    private static Set<String> served(MetricsPage page) {
        Set<String> names = new TreeSet<>();
        new String(page.page().content(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> names.add(line.split("[{ ]", 2)[0]));
        return names;
    }

    /** A histogram counts as one metric. */
    private static Set<String> ofBalsa(Set<String> served) {
        Set<String> names = new TreeSet<>();
        served.stream()
                .filter(name -> name.startsWith("balsa_"))
                .map(name -> name.replaceFirst("_seconds_(bucket|count|sum|max)$", "_seconds"))
                .forEach(names::add);
        return names;
    }

    /** The metrics in the table of the manual. */
    private static Set<String> documented() {
        List<String> rows = Repository.lines("docs/operations/monitoring.md").stream()
                .filter(line -> line.startsWith("| `balsa_"))
                .toList();
        Set<String> names = new TreeSet<>();
        for (String row : rows) {
            Matcher name = DOCUMENTED.matcher(row.split("\\|", -1)[1]);
            while (name.find()) {
                names.add(name.group(1));
            }
        }
        return names;
    }
}
