package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ThreeNodes;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node n1 recovers alone as another cluster, and then the two others of the former cluster come back and elect a leader. */
@Tag("case-98")
@Tag("slow")
class FormerClusterTest {
    @TempDir
    Path temporary;

    @AutoClose
    private ThreeNodes nodes;

    @BeforeEach
    void startTheFormerCluster() {
        nodes = new ThreeNodes("shop", temporary);
        nodes.startAll();
    }

    /** Recovers from the data of n1, at the address where n1 was. */
    private CoordinationNode recover() throws IOException {
        Path directory = temporary.resolve("recovered");
        Path config = Files.writeString(
                temporary.resolve("recovered.yaml"),
                """
                cluster:
                  id: shop-2
                node:
                  id: n1
                  data_directory: %s
                  client_port: %d
                nodes:
                  - {id: n1, address: 127.0.0.1, port: %d}
                """
                        .formatted(directory, nodes.clientPort("n1"), nodes.port("n1")));
        Cli.run("recover", "--from", temporary.resolve("n1").toString(), "--config", config.toString(), "--yes")
                .succeeded();
        CoordinationNode node = nodes.start("n1", "shop-2", directory, List.of("n1"));
        ThreeNodes.awaitLeader(node);
        return node;
    }

    /** All addresses, in another order for each number. */
    private String addresses(int rotation) {
        List<String> order = new ArrayList<>(nodes.clientAddresses());
        Collections.rotate(order, rotation);
        return String.join(",", order);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static LockGrant acquire(Session session) {
        return session.locks()
                .acquire("stock", Duration.ofMinutes(5), Duration.ofSeconds(30))
                .orElseThrow();
    }

    @Test
    void aRunningClientFollowsTheRecoveryAndANewOneNeedsTheIdOnceBothHaveALeader() throws Exception {
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofMinutes(10))
                .requestTimeout(JarProcess.PATIENCE)
                .build();
        try (Session old = Session.connect(addresses(0), options)) {
            long revision = old.keyValues().put("cluster", bytes("former"));
            LockGrant held = acquire(old);
            nodes.close();
            CoordinationNode later = recover();
            assertThat(acquire(old).token()).isGreaterThan(held.token());
            assertThat(old.remaining(held.id())).isZero();
            assertThat(old.keyValues().put("cluster", bytes("later"))).isGreaterThan(revision);

            nodes.start("n2");
            for (int i = 0; i < 3; i++) {
                assertThat(Cli.run("kv", "get", "cluster", "--cluster", addresses(i), "--timeout", "1m")
                                .out())
                        .as("beside an old node without a leader")
                        .isEqualTo("later\n");
            }

            ThreeNodes.awaitLeader(nodes.start("n3"));
            for (int i = 0; i < 3; i++) {
                assertStatusTellsTheClustersApart(addresses(i));
            }
            assertCommandsNeedTheId(addresses(1));
            assertThatThrownBy(() -> Session.connect(addresses(2), options))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("'shop' at ", "'shop-2' at ");
            try (StateClient named = StateClient.connect(
                    addresses(2),
                    SessionOptions.builder()
                            .requestTimeout(JarProcess.PATIENCE)
                            .clusterId("shop-2")
                            .build())) {
                named.keyValues().put("count", bytes("client 2"));
            }
            assertThat(old.keyValues()
                            .get("count", ReadConsistency.LINEARIZABLE)
                            .map(KeyValue::text))
                    .contains("client 2");
            assertThat(later.status().lastIndex()).isGreaterThan(held.token());
        }
    }

    @Test
    void aClientOfOneFollowerFindsTheRecoveredClusterAtTheLastLeadersAddress() throws Exception {
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofMinutes(10))
                .requestTimeout(JarProcess.PATIENCE)
                .build();
        for (String follower : List.of("n2", "n3")) {
            nodes.running()
                    .get(0)
                    .changeMembers(new MembershipChange.Demote(NodeId.of(follower)))
                    .join();
        }
        try (Session session = Session.connect(nodes.clientAddresses().get(1), options)) {
            session.keyValues().put("cluster", bytes("former"));
            // With n1 alone, no follower can forward the last command.
            nodes.close();
            nodes.start("n1");
            long revision = session.keyValues().put("cluster", bytes("former"));

            nodes.close();
            recover();
            assertThat(acquire(session).token()).isGreaterThan(revision);
        }
    }

    /** One command for each kind of client that the command line has. */
    private void assertCommandsNeedTheId(String addresses) {
        for (String command : List.of(
                "kv get cluster",
                "kv put other value",
                "lock run job -- true",
                "member list",
                "member promote n1",
                "verify",
                "backup save " + temporary.resolve("saved.backup"))) {
            Cli.Result result = run(command, "--cluster", addresses);
            assertThat(result.exitCode()).as(command + result.err()).isEqualTo(ExitCode.SEVERAL_CLUSTERS.code());
            assertThat(result.err()).contains("'shop'", "'shop-2'", "--cluster-id");
        }
        assertThat(run("kv get cluster", "--cluster", addresses, "--cluster-id", "shop")
                        .out())
                .isEqualTo("former\n");
        assertThat(run("kv get cluster", "--cluster", addresses, "--cluster-id", "shop-2")
                        .out())
                .isEqualTo("later\n");
        assertThat(run("member list", "--cluster", addresses, "--cluster-id", "shop-2")
                        .out())
                .contains("n1")
                .doesNotContain("n2");
        run("status", "--cluster", addresses, "--cluster-id", "shop-2").succeeded();
        assertThat(run("kv get cluster", "--cluster", addresses, "--cluster-id", "")
                        .exitCode())
                .isEqualTo(ExitCode.USAGE.code());
        for (String command : List.of("kv put other value", "lock run job -- true", "verify", "map put m k v")) {
            List<String> arguments = arguments(command, "--cluster", addresses, "--cluster-id", "stock");
            Collections.replaceAll(arguments, "1m", "1s");
            Cli.Result result = Cli.run(arguments.toArray(String[]::new));
            assertThat(result.exitCode()).as(command + result.err()).isEqualTo(ExitCode.NOT_APPLIED.code());
        }
    }

    private static Cli.Result run(String command, String... options) {
        return Cli.run(arguments(command, options).toArray(String[]::new));
    }

    private static List<String> arguments(String command, String... options) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        int end = words.contains("--") ? words.indexOf("--") : words.size();
        words.addAll(end, List.of("--timeout", "1m"));
        words.addAll(end, List.of(options));
        return words;
    }

    private static void assertStatusTellsTheClustersApart(String addresses) {
        Cli.Result status = Cli.run("status", "--cluster", addresses);
        assertThat(status.exitCode()).isEqualTo(ExitCode.SEVERAL_CLUSTERS.code());
        assertThat(status.out().lines().findFirst().orElseThrow()).endsWith("CLUSTER");
        assertThat(status.out().lines().filter(line -> line.endsWith(" shop"))).hasSize(2);
        assertThat(status.out().lines().filter(line -> line.endsWith(" shop-2")))
                .hasSize(1);
        assertThat(status.err())
                .contains(
                        "'shop-2' began later than others",
                        "n2 of 'shop'",
                        "n3 of 'shop'",
                        "former cluster, stop them");
        Map<String, Object> json =
                Cli.run("status", "--output", "json", "--cluster", addresses).json();
        assertThat(json).containsEntry("cluster", "shop-2").containsEntry("leader", "n1");
        assertThat(json.get("silent")).isEqualTo(List.of());
    }
}
