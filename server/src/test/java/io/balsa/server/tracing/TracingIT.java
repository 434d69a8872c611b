package io.balsa.server.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The traces of the jar, which has the libraries of OpenTelemetry inside. */
@Tag("full")
class TracingIT {
    @TempDir
    private Path directory;

    private JarProcess serve(JarCluster cluster, String tracing) throws IOException {
        Path file = cluster.configure("n1");
        Files.writeString(file, Files.readString(file) + "monitoring:\n  tracing: {enabled: true, " + tracing + "}\n");
        JarProcess node = JarProcess.start(
                directory, listingClasses("server-classes"), List.of("serve", "--config", file.toString()));
        node.awaitLine(line -> line.startsWith("ready:"));
        return node;
    }

    private void put(JarCluster cluster) {
        try (JarProcess client = JarProcess.start(
                directory,
                listingClasses("client-classes"),
                List.of("kv", "put", "k", "v", "--cluster", cluster.address("n1")))) {
            client.awaitEnd().succeeded();
        }
    }

    /** Lets the JVM write the names of the classes that it loads to a file. */
    private Map<String, String> listingClasses(String file) {
        return Map.of("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + directory.resolve(file));
    }

    @Test
    void aNodeSendsTheTracesOfSampledRequestsToItsCollector() throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        JarCluster cluster = JarCluster.of(directory, 1);
        String endpoint = "http://127.0.0.1:" + collector.getAddress().getPort();
        try (JarProcess node = serve(cluster, "service: orders-balsa, sample: 1, endpoint: '" + endpoint + "'")) {
            put(cluster);
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> received.stream().anyMatch(spans -> spans.contains("balsa kv put")));
            assertThat(String.join("", received)).contains("orders-balsa", "n1", "queue", "commit", "apply");
            node.terminate().succeeded();
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void withoutATracedRequestTheSdkIsNotLoaded() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        try (JarProcess node = serve(cluster, "sample: 0")) {
            put(cluster);
            node.terminate();
        }
        assertThat(Files.readString(directory.resolve("server-classes")))
                .contains("io.balsa.raft.internal.node.RaftNode")
                .doesNotContain("io.opentelemetry.sdk", "io.opentelemetry.exporter");
        assertThat(Files.readString(directory.resolve("client-classes")))
                .contains("io.balsa.raft.client.RaftClient")
                .doesNotContain("io.opentelemetry");
    }

    @Test
    void aCollectorThatCannotBeReachedCostsOneLineInTheLog() throws IOException {
        int port = LocalPorts.free();
        JarCluster cluster = JarCluster.of(directory, 1);
        try (JarProcess node = serve(cluster, "sample: 1, endpoint: 'http://127.0.0.1:" + port + "'")) {
            put(cluster);
            await().atMost(JarProcess.PATIENCE).until(() -> node.err().contains("can't send traces"));
            put(cluster);
            Cli.Result stopped = node.terminate();
            assertThat(stopped.exitCode()).as(stopped.err()).isZero();
            assertThat(stopped.err().lines().filter(line -> line.contains("127.0.0.1:" + port)))
                    .hasSize(1);
        }
    }
}
