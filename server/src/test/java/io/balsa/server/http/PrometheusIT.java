package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.Prometheus;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus: with the delivered alert rules beside three nodes, and with the targets of the service registry. */
@Tag("processes")
@Tag("full")
class PrometheusIT {
    @TempDir
    private Path directory;

    @Test
    @Tag("case-108")
    void alertsWhenOneNodeIsDownAndWhenAllAre() throws IOException {
        Host.requireCommand("prometheus");
        JarCluster cluster = JarCluster.of(directory, 3);
        List<JarProcess> processes = new ArrayList<>();
        List<Integer> httpPorts = new ArrayList<>();
        try {
            for (String id : cluster.ids()) {
                int port = LocalPorts.free();
                httpPorts.add(port);
                Path file = cluster.configure(id);
                Files.writeString(
                        file,
                        Files.readString(file) + "monitoring:\n  metrics: {endpoints: ['127.0.0.1:" + port + "']}\n");
                processes.add(JarProcess.start(directory, List.of("serve", "--config", file.toString())));
            }
            processes.forEach(node -> node.awaitLine(line -> line.startsWith("ready:")));
            try (Prometheus prometheus = startPrometheus(httpPorts)) {
                prometheus.awaitAnswer("query?query=sum(up)", "\"3\"");
                // Before the first scrape, no node was up. A busy machine may cause alerts about delays.
                await().atMost(JarProcess.PATIENCE)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .untilAsserted(() -> assertThat(prometheus.get("alerts"))
                                .contains("\"alerts\":")
                                .doesNotContain("IsDown"));

                processes.get(2).kill();
                prometheus.awaitAnswer("alerts", "BalsaNodeIsDown");

                processes.forEach(JarProcess::kill);
                prometheus.awaitAnswer("alerts", "BalsaIsDown");
            }
        } finally {
            processes.forEach(JarProcess::close);
        }
    }

    @Test
    void scrapesTheRegisteredInstances() throws IOException {
        Host.requireCommand("prometheus");
        try (CoordinationNode node = OneNode.builder().start();
                Monitoring port = HttpPorts.open(node, directory);
                Session session = node.openSession()) {
            int metrics = port.addresses().get(0).port();
            // The node's own metrics stand in for those of an application.
            session.services()
                    .register(ServiceInstance.of("orders", "a", "127.0.0.1", LocalPorts.free())
                            .withMetadata(Map.of("management.port", "" + metrics, "größe-1", "\"x\"")));
            session.services().register(ServiceInstance.of("worker", "a", "127.0.0.1", 0));
            try (Prometheus prometheus = Prometheus.start(
                    directory,
                    """
                    global: {scrape_interval: 1s, scrape_timeout: 1s}
                    scrape_configs:
                      - job_name: services
                        http_sd_configs:
                          - {url: 'http://127.0.0.1:%d/v1/services/prometheus', refresh_interval: 1s}
                        relabel_configs:
                          - {source_labels: [__meta_balsa_metadata_gr__e_1], target_label: size}
                    """
                            .formatted(metrics))) {
                prometheus.awaitAnswer("query?query=up==1", "\"service\":\"orders\",\"size\":\"\\\"x\\\"\"");
                assertThat(prometheus.get("targets")).doesNotContain("worker");

                session.services().deregister("orders", "a");
                prometheus.awaitAnswer("targets", "\"activeTargets\":[]");
            }
        }
    }

    @Test
    void scrapesANodeWithAKeyAsTheManualSays() throws IOException {
        Host.requireCommand("prometheus");
        String key = directory.resolve("cluster.key").toString();
        Cli.run("key", "create", key).succeeded();
        Files.writeString(
                directory.resolve("balsa-public.pem"),
                Cli.run("key", "public", key).succeeded());
        Files.copy(
                Repository.file("deploy/monitoring/prometheus-alerts.yml"), directory.resolve("prometheus-alerts.yml"));
        try (JarCluster cluster = JarCluster.of(directory, 1)) {
            cluster.serveHttp();
            cluster.place("n1", cluster.dataDirectory("n1"), List.of("env", "BALSA_CLUSTER_KEY=" + key));
            cluster.startAll();
            String option = "--cluster-key=" + key;
            Cli.runAt(
                            cluster.addresses(),
                            "user",
                            "add",
                            "ops",
                            "--certificate",
                            "--role=admin",
                            option,
                            "--timeout=1m")
                    .succeeded();
            Files.writeString(
                    directory.resolve("balsa-token"),
                    Cli.runAt(cluster.addresses(), "user", "token", "ops", option, "--timeout=1m")
                            .succeeded());
            String page = Files.readString(Repository.file("docs/operations/monitoring.md"));
            int start = page.indexOf("rule_files:");
            String configuration = page.substring(start, page.indexOf("```", start))
                    .replaceFirst("targets: .*", "targets: ['" + cluster.httpAddress("n1") + "']")
                    .replace("/etc/prometheus", directory.toString());
            assertThat(configuration).contains("scheme: https");
            try (Prometheus prometheus =
                    Prometheus.start(directory, "global: {scrape_interval: 1s}\n" + configuration)) {
                prometheus.awaitAnswer("query?query=up==1", "\"job\":\"balsa\"");
            }
        }
    }

    /** The rules are those that are delivered, but each alert fires at once. */
    private Prometheus startPrometheus(List<Integer> targets) throws IOException {
        Files.writeString(
                directory.resolve("alerts.yml"),
                Files.readString(Repository.file("deploy/monitoring/prometheus-alerts.yml"))
                        .replaceAll("(?m)^( +for:) .*$", "$1 0s"));
        return Prometheus.start(
                directory,
                """
                global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yml]
                scrape_configs:
                  - job_name: balsa
                    static_configs:
                      - targets: [%s]
                """
                        .formatted(targets.stream()
                                .map(target -> "'127.0.0.1:" + target + "'")
                                .collect(Collectors.joining(", "))));
    }
}
