package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.assembly.LocalPorts;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus, with the delivered alert rules, beside three nodes. */
class PrometheusIT {
    @TempDir
    private Path directory;

    private final HttpClient http = HttpClient.newHttpClient();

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
            int prometheus = LocalPorts.free();
            Process server = startPrometheus(prometheus, httpPorts);
            try {
                awaitAnswer(prometheus, "query?query=sum(up)", "\"3\"");
                // Before the first scrape, no node was up. A busy machine may cause alerts about delays.
                await().atMost(JarProcess.PATIENCE)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .untilAsserted(() -> assertThat(get(prometheus, "alerts"))
                                .contains("\"alerts\":")
                                .doesNotContain("IsDown"));

                processes.get(2).kill();
                awaitAnswer(prometheus, "alerts", "BalsaNodeIsDown");

                processes.forEach(JarProcess::kill);
                awaitAnswer(prometheus, "alerts", "BalsaIsDown");
            } finally {
                server.destroy();
                assertThat(server.onExit().join().isAlive()).isFalse();
            }
        } finally {
            processes.forEach(JarProcess::close);
        }
    }

    /** The rules are those that are delivered, but each alert fires at once. */
    private Process startPrometheus(int port, List<Integer> targets) throws IOException {
        Files.writeString(
                directory.resolve("alerts.yml"),
                Files.readString(Repository.file("deploy/monitoring/prometheus-alerts.yml"))
                        .replaceAll("(?m)^( +for:) .*$", "$1 0s"));
        Path configuration = Files.writeString(
                directory.resolve("prometheus.yml"),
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
        return new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
    }

    private void awaitAnswer(int port, String question, String expected) {
        await().atMost(JarProcess.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(port, question)).contains(expected));
    }

    private String get(int port, String question) throws IOException {
        try {
            return http.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + question))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
