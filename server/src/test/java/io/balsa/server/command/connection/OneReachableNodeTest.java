package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.groups.GroupTransactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Commands through a tunnel to one follower. The addresses that the nodes advertise lead nowhere, or to another cluster. */
@Tag("slow")
@DisabledOnOs(value = OS.MAC, disabledReason = "macOS lacks the address 127.0.0.2")
class OneReachableNodeTest {
    private static final String ADVERTISED_HOST = "127.0.0.2";

    /** A slow machine must not cost the leadership. */
    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.start(3, node -> node.clientHost(ADVERTISED_HOST).electionTimeout(Duration.ofSeconds(2)));

    private String leader;
    private String follower;
    private String third;

    @BeforeEach
    void findRoles() {
        leader = cluster.awaitLeader(JarProcess.PATIENCE);
        List<String> others =
                cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        follower = others.get(0);
        third = others.get(1);
        cluster.nodes().forEach(node -> node.awaitReady(JarProcess.PATIENCE));
    }

    private int clientPort(String id) {
        return HostAndPort.parse(cluster.node(id).clientAddress()).port();
    }

    private Cli.Result cli(String... arguments) {
        return Cli.runAt(
                "127.0.0.1:" + clientPort(follower),
                Stream.concat(Stream.of(arguments), Stream.of("--timeout=1m")).toArray(String[]::new));
    }

    @Test
    void dataAdministrationAndHealthWork(@TempDir Path directory) {
        cli("kv", "put", "city", "Oslo").succeeded();
        assertThat(cli("kv", "get", "city").succeeded()).isEqualTo("Oslo\n");
        cli("backup", "save", directory.resolve("backup").toString()).succeeded();

        assertThat(cli("health", "--wait=1m").succeeded())
                .contains("healthy: " + leader + " leads, 3 of 3 voters work")
                .contains("can't be reached from here; this is what " + follower + " and its leader, " + leader
                        + ", know");
        assertThat(cli("status").out())
                .containsPattern(leader + " +leader ")
                .containsPattern(third + " +follower ")
                .doesNotContain("no answer");
        assertThat(cli("status", "--output=json").json())
                .containsEntry("silent", List.of())
                .containsEntry(
                        "reportedByLeader", Stream.of(leader, third).sorted().toList());

        cli("leader", "transfer", "--to", third).succeeded();
        await().atMost(JarProcess.PATIENCE)
                .until(() -> cluster.leader().filter(third::equals).isPresent());

        // At once: the leader has heard from this node a moment ago.
        cluster.stop(leader);
        Cli.Result health = cli("health");
        assertThat(health.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
        assertThat(health.out()).contains("node " + leader + " does not answer");

        cli("member", "remove", leader).succeeded();
        assertThat(cli("member", "list").succeeded()).contains("removed: " + leader);
    }

    @Test
    void aMemberIsRemovedAlthoughTheUnreachableLeaderIsNamedToo() {
        String addresses = cluster.node(leader).clientAddress() + ",127.0.0.1:" + clientPort(follower);

        Cli.runAt(addresses, "member", "remove", third, "--timeout=1m").succeeded();

        await().untilAsserted(
                        () -> assertThat(cli("member", "list").succeeded()).contains("removed: " + third));
    }

    @Test
    void aTransactionOverTwoClustersIsForwarded() {
        SessionOptions patient =
                SessionOptions.builder().requestTimeout(JarProcess.PATIENCE).build();
        try (LocalCluster other = LocalCluster.start(1, node -> node.clusterId("other"));
                Session north = Session.connect("127.0.0.1:" + clientPort(follower), patient);
                Session south = Session.connect(other.clientAddresses(), patient);
                GroupTransactions groups = GroupTransactions.over(Map.of("north", north, "south", south))) {
            groups.transact(clusters -> {
                clusters.put("north", "balance", "40");
                clusters.put("south", "balance", "60");
                return true;
            });
            assertThat(cli("kv", "get", "balance").succeeded()).isEqualTo("40\n");
            assertThat(south.keyValues().get("balance").orElseThrow().text()).isEqualTo("60");
        }
    }

    @Test
    void anotherClusterAtTheLeadersAddressIsLeftAlone() {
        try (CoordinationNode twin = CoordinationNode.builder(leader)
                        .clusterId(cluster.node(leader).status().clusterId())
                        .inMemory()
                        .member(leader, ADVERTISED_HOST + ":" + LocalPorts.free())
                        .clientPort(clientPort(leader))
                        .start();
                StateClient ofTwin = twin.withoutSession(SessionOptions.defaults())) {
            twin.awaitReady(JarProcess.PATIENCE);
            assertThat(twin.clientAddress()).isEqualTo(cluster.node(leader).clientAddress());

            cli("kv", "put", "city", "Oslo").succeeded();
            assertThat(cli("kv", "get", "city").succeeded()).isEqualTo("Oslo\n");
            assertThat(ofTwin.keyValues().get("city")).isEmpty();
            assertThat(cli("health", "--wait=1m").succeeded()).contains("3 of 3 voters work");
        }
    }
}
