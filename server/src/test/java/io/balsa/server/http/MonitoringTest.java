package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes and metrics of nodes in this JVM, through the HTTP port. */
class MonitoringTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @AutoClose
    private Monitoring monitoring;

    @BeforeEach
    void openThePort() {
        monitoring = HttpPorts.open(directory, new Api(List.of()));
    }

    @Test
    void aNodeThatStartsIsLiveAndNotReady() throws Exception {
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(get("/readyz").body()).isEqualTo("not ready: the node is starting, and reads its log\n");
        assertThat(get("/metrics").body()).contains("jvm_memory_used_bytes");
    }

    @Test
    void aNodeWithALeaderIsReady() throws Exception {
        try (CoordinationNode node = OneNode.builder().start()) {
            monitoring.show(node);
            await().atMost(JarProcess.PATIENCE).until(() -> get("/readyz").statusCode() == 200);
            assertThat(get("/livez").body()).isEqualTo("live\n");
            assertThat(get("/metrics").body())
                    .contains("balsa_raft_role{cluster=\"balsa\",node=\"n1\",role=\"leader\"} 1");
        }
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
    }

    @Test
    void aNodeWithoutAMajorityIsLiveAndSaysWhichMembersAreMissing() throws Exception {
        int closedPort = LocalPorts.free();
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .member("n2", "127.0.0.1:" + closedPort)
                .inMemory()
                .start()) {
            monitoring.show(node);
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> get("/readyz").body().contains("127.0.0.1:" + closedPort));
            assertThat(get("/readyz").statusCode()).isEqualTo(503);
            assertThat(get("/livez").statusCode()).isEqualTo(200);
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI page = URI.create("http://" + monitoring.addresses().get(0) + path);
        return client.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    }
}
