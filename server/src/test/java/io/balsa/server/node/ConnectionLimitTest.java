package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Session;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators and orchestrators see of a node that is at its limit of client connections. */
class ConnectionLimitTest {
    private static final String PROBLEM = "node n1 is at its limit of 1 client connections";

    @Test
    void aFullNodeIsNotHealthyButPassesItsProbes(@TempDir Path directory) {
        try (ServedNode node = new NodePlace()
                .start(
                        "shop",
                        directory.resolve("n1"),
                        "network: {max_connections: 1}",
                        "monitoring: {metrics: {endpoints: [\"127.0.0.1:0\"]}}")) {
            HttpApiClient http = HttpApiClient.of(node.http());
            assertThat(http.get("/v1/health").status()).isEqualTo(200);
            try (Session session = Session.connect(node.node().clientAddress())) {
                session.keyValues().put("k", new byte[0]);
                for (String command : new String[] {"health", "status"}) {
                    Cli.Result result = node.run(command);
                    assertThat(result.exitCode()).as(result.toString()).isEqualTo(ExitCode.UNHEALTHY.code());
                    assertThat(result.out()).contains(PROBLEM, "network.max_connections");
                }
                HttpApiClient.Answer health = http.get("/v1/health");
                assertThat(health.status()).isEqualTo(503);
                assertThat(health.get("problems")).asString().contains(PROBLEM);
                assertThat(text(http, "/livez")).startsWith("live");
                await().atMost(JarProcess.PATIENCE)
                        .until(() -> text(http, "/readyz").startsWith("ready"));
                assertThat(text(http, "/metrics")).containsPattern("balsa_connections_limit\\{.*} 1.0");
            }
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> http.get("/v1/health").status() == 200);
        }
    }

    private static String text(HttpApiClient http, String path) {
        return http.exchange(http.request("GET", path, ""), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
