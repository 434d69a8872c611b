package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa health}, {@code balsa status} and the page {@code /v1/health} judge a cluster alike, from one address. */
class HealthTest {
    /** Its election timeout is longer than the delays of a busy machine, so the leader stays. */
    @AutoClose
    private final LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(Duration.ofSeconds(3)));

    private final CoordinationNode leader = cluster.node(cluster.awaitLeader(JarProcess.PATIENCE));
    private final String stopped = cluster.ids().stream()
            .filter(id -> !id.equals(leader.id().toString()))
            .findFirst()
            .orElseThrow();

    private Cli.Result run(String... arguments) {
        return Cli.runAt(leader.clientAddress(), arguments);
    }

    @Test
    void aStoppedVoterIsMissedByEachDoor(@TempDir Path directory) {
        Cli.Result healthy = run("health", "--wait", "3m");
        assertThat(healthy.err()).isEmpty();
        // Warnings may follow, such as that a node answers slowly since its machine is busy.
        assertThat(healthy.succeeded().lines())
                .startsWith("healthy: " + leader.id()
                        + " leads, 3 of 3 voters work, and the cluster survives 1 more failure");
        Cli.Result tooMuch = run("health", "--survives", "2");
        assertThat(tooMuch.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
        assertThat(tooMuch.err()).contains("it must survive 2");
        run("status").succeeded();

        String address = cluster.node(stopped).clientAddress();
        cluster.stop(stopped);

        Cli.Result unhealthy = run("health");
        assertThat(unhealthy.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
        assertThat(unhealthy.out()).startsWith("node " + stopped + " does not answer: " + address);
        assertThat(unhealthy.err())
                .isEqualTo("balsa: not healthy: " + leader.id()
                        + " leads, 2 of 3 voters work, and the cluster stops if one more fails\n");
        run("health", "--survives", "0").succeeded();
        Cli.Result status = run("status");
        assertThat(status.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
        assertThat(status.out().lines())
                .hasSizeGreaterThan(4)
                .anyMatch(line -> line.matches(address + " +" + stopped + " +no answer .*"));
        assertThat(run("status", "--output", "json").json())
                .containsEntry("silent", List.of(stopped))
                .extractingByKey("nodes", InstanceOfAssertFactories.LIST)
                .hasSize(3);

        try (Monitoring port = HttpPorts.open(leader, directory)) {
            HttpApiClient http = HttpApiClient.of(port.addresses().get(0));
            Map<String, Object> page = http.get("/v1/health?report=true").json();
            assertThat(page)
                    .containsEntry("healthy", false)
                    .containsEntry("working", 2)
                    .containsEntry("survives", 0);
            assertThat(http.get("/v1/health").status()).isEqualTo(503);
            assertThat(http.get("/v1/health?survives=0").status()).isEqualTo(200);
        }
    }

    /** The port for clients is random, so people know only the one for the other nodes. */
    @Test
    void theAddressForTheOtherNodesIsEnough() {
        String address = leader.members().addresses().get(leader.id());
        Cli.run("health", "--cluster", address, "--wait", "60s").succeeded();
        Cli.Result status = Cli.run("status", "--cluster", address, "--output", "json");
        assertThat(status.exitCode()).as(status.toString()).isZero();
        Cli.run("kv", "put", "a", "1", "--cluster", address).succeeded();
        assertThat(Cli.run("status", "--cluster", address).out())
                .contains(cluster.nodes().stream()
                        .map(CoordinationNode::clientAddress)
                        .toList());
    }

    /** A node that starts while another one is down does not learn its address. The others may know it. */
    @Test
    @Tag("slow")
    void aNodeWhoseAddressIsUnknownIsJudgedByTheLeader() {
        cluster.stop(stopped);
        String leading = leader.id().toString();
        String other = cluster.ids().stream()
                .filter(id -> !id.equals(leading) && !id.equals(stopped))
                .findFirst()
                .orElseThrow();
        for (String id : List.of(other, leading)) {
            cluster.stop(id);
            cluster.start(id);
            cluster.awaitLeader(JarProcess.PATIENCE);
        }
        String address = cluster.node(other).clientAddress();
        await().atMost(JarProcess.PATIENCE).untilAsserted(() -> {
            Cli.Result status = Cli.run("status", "--cluster", address);
            assertThat(status.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
            assertThat(status.out()).containsPattern("unknown address +" + stopped + " +not asked");
        });
    }
}
