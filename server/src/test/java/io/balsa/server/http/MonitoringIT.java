package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port and the log of the jar, which has its libraries inside. */
@Tag("full")
class MonitoringIT {
    @TempDir
    private Path directory;

    @Test
    void theJarServesProbesMetricsAndTheConsoleAndLogsInJson() throws Exception {
        int port = LocalPorts.free();
        try (JarProcess node = JarProcess.start(directory, serve(port, "logging: {level: info, format: json}"))) {
            node.awaitLine(line -> line.startsWith("ready:"));
            await().atMost(JarProcess.PATIENCE).until(() -> get(port, "/readyz").statusCode() == 200);
            assertThat(get(port, "/metrics").body()).contains("balsa_raft_log_sync_seconds_bucket", "disk_free_bytes");
            assertThat(get(port, "/").body()).contains("console.js");
            assertThat(get(port, "/v1/status").body()).contains("\"leader\":\"n1\"");
            Cli.Result stopped = node.terminate();
            assertThat(stopped.exitCode()).as(stopped.err()).isZero();
            assertThat(stopped.err().lines()).isNotEmpty().allSatisfy(line -> assertThat(Cli.parseJson(line))
                    .containsKeys("time", "level", "message"));
        }
    }

    @Test
    void namesTheKeyOfAnHttpPortThatIsTaken() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                JarProcess node = JarProcess.start(directory, serve(taken.getLocalPort(), "logging: {level: error}"))) {
            Cli.Result result = node.awaitEnd();
            assertThat(result.exitCode()).isEqualTo(ExitCode.CANNOT_LISTEN.code());
            assertThat(result.err())
                    .startsWith(
                            "balsa: monitoring.metrics.endpoints: can't listen on 127.0.0.1:" + taken.getLocalPort());
        }
    }

    private List<String> serve(int port, String logging) throws IOException {
        Path file = JarCluster.of(directory, 1).configure("n1");
        Files.writeString(
                file,
                Files.readString(file) + "monitoring:\n  metrics: {endpoints: ['127.0.0.1:" + port + "']}\n  " + logging
                        + "\n");
        return List.of("serve", "--config", file.toString());
    }

    private static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }
}
