package io.balsa.server.command.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa serve --dev}, as a process. */
class DevNodeIT {
    @TempDir
    private Path directory;

    @Test
    void servesClientsAndTheConsoleOnLoopbackAndLeavesNoData() throws Exception {
        try (JarProcess node = start("--http-port=0")) {
            Map<String, Object> ready = awaitReady(node);
            Path data = Path.of((String) ready.get("dataDirectory"));
            assertThat(List.of(ready.get("peerAddress"), ready.get("clientAddress"), ready.get("console")))
                    .allMatch(address -> address.toString().matches("(http://)?127\\.0\\.0\\.1:.*"));
            put(ready, "hello");
            assertThat(get(ready, "v1/key?name=greeting")).contains("\"value\":\"hello\"");
            assertThat(get(ready, "")).contains("console.js");
            assertThat(data).isDirectory();

            Cli.Result stopped = node.terminate();
            assertThat(stopped.exitCode()).as(stopped.err()).isZero();
            assertThat(data.getParent()).doesNotExist();
        }
    }

    @Test
    void keepsTheDataInADirectoryThatIsGiven() throws Exception {
        try (JarProcess node = start("--http-port=0", "--data-directory=it's ${data}")) {
            put(awaitReady(node), "kept");
            node.terminate();
        }
        try (JarProcess node = start("--http-port=0", "--data-directory=it's ${data}")) {
            assertThat(get(awaitReady(node), "v1/key?name=greeting")).contains("\"value\":\"kept\"");
        }
    }

    @Test
    void namesTheOptionsIfAPortIsInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                JarProcess node = start("--http-port=" + taken.getLocalPort())) {
            Cli.Result result = node.awaitEnd();
            assertThat(result.exitCode()).isEqualTo(ExitCode.CANNOT_LISTEN.code());
            assertThat(result.err())
                    .contains("http.endpoints: can't listen on 127.0.0.1:" + taken.getLocalPort(), "--http-port");
        }
    }

    private JarProcess start(String... options) {
        List<String> arguments = new ArrayList<>(List.of("serve", "--dev", "--output=json", "--client-port=0"));
        arguments.addAll(List.of(options));
        return JarProcess.start(directory, arguments);
    }

    private static Map<String, Object> awaitReady(JarProcess node) {
        return Cli.parseJson(node.awaitLine(line -> line.contains("\"ready\"") && line.endsWith("}")));
    }

    private static void put(Map<String, Object> ready, String value) {
        Cli.Result result =
                Cli.run("kv", "put", "greeting", value, "--timeout=1m", "--cluster=" + ready.get("clientAddress"));
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private static String get(Map<String, Object> ready, String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(ready.get("console") + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
