package io.balsa.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A process of Prometheus on loopback, and its HTTP API. */
public final class Prometheus implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final Instant started = Instant.now();
    private final Process process;
    private final int port;

    private Prometheus(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Does not wait until it responds. The paths in the configuration are relative to the directory. */
    public static Prometheus start(Path directory, String configuration) throws IOException {
        int port = LocalPorts.free();
        Process process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + Files.writeString(directory.resolve("prometheus.yml"), configuration),
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
        return new Prometheus(process, port);
    }

    /** Waits until the response to a path under {@code /api/v1/} contains a text. */
    public void awaitAnswer(String question, String expected) {
        await().atMost(JarProcess.PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(question)).contains(expected));
    }

    /** The labels of each series that a query returns now. The query must succeed. */
    public List<String> query(String expression) throws IOException {
        return labels(expression, "query?");
    }

    /** Like {@link #query}, over all the time since the start, as a graph asks. */
    public List<String> queryRange(String expression) throws IOException {
        return labels(expression, "query_range?step=1&start=" + started + "&end=" + Instant.now() + "&");
    }

    private List<String> labels(String expression, String path) throws IOException {
        Map<String, Object> response = Cli.parseJson(get(path + "query=" + URLEncoder.encode(expression, UTF_8)));
        assertThat(response.get("error")).as(expression).isNull();
        return ((List<?>) YamlTree.at(response, "data", "result"))
                .stream()
                        .map(series -> YamlTree.at(series, "metric").toString())
                        .toList();
    }

    /** The response to a path under {@code /api/v1/}. */
    public String get(String question) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + question);
        try {
            return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        process.destroy();
        assertThat(process.onExit().join().isAlive()).isFalse();
    }
}
