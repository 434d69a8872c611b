package io.balsa.server.http.api;

import static io.balsa.server.support.HttpApiClient.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.http.Monitoring;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(TestTimeouts.TEST_SECONDS)
class HttpLocksTest {
    /** Nothing but the test adds entries: the cluster has one node, which records the time only after two election timeouts. */
    @Test
    void eachRequestForALockWritesOneLogEntry(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.start(1, node -> node.electionTimeout(Duration.ofMinutes(5)))) {
            CoordinationNode node = cluster.node(cluster.awaitLeader(JarProcess.PATIENCE));
            node.awaitReady(JarProcess.PATIENCE);
            try (Monitoring port = HttpPorts.open(node, directory)) {
                HttpApiClient http = HttpApiClient.of(port.addresses().get(0));
                // Before the first command, the leader writes that all members know the newest format.
                http.send("PUT", "/v1/key?name=first", "{\"value\":\"command\"}");
                long before = node.status().lastIndex();
                Answer held = http.send("POST", "/v1/lock?name=l", "{\"ttl\":\"10m\"}");
                String lease = "/v1/lock?lease=" + encoded(held.get("lease"));
                long acquired = node.status().lastIndex();
                assertThat(http.send("PUT", lease, "").status()).isEqualTo(200);
                long renewed = node.status().lastIndex();
                assertThat(http.send("DELETE", lease, "").json()).containsEntry("released", true);
                long released = node.status().lastIndex();
                assertThat(List.of(acquired, renewed, released)).containsExactly(before + 1, before + 2, before + 3);
            }
        }
    }
}
