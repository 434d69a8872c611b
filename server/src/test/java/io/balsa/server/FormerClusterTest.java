package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ReadConsistency;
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
import java.util.Optional;
import java.util.concurrent.Callable;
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
    void everyClientUsesTheLaterClusterAlone() throws Exception {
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
            ThreeNodes.awaitLeader(nodes.start("n3"));
            for (int i = 0; i < 3; i++) {
                String addresses = addresses(i);
                String count = "client " + i;
                assertStatusTellsTheClustersApart(addresses);
                // A client waits only for a moment to hear of the later cluster, and changes to it when it hears of it.
                awaitAnswer("later\n", () -> Cli.run("kv", "get", "cluster", "--cluster", addresses)
                        .out());
                awaitAnswer(true, () -> Cli.run("lock", "show", "stock", "--cluster", addresses)
                        .out()
                        .contains(Long.toString(old.id())));
                try (StateClient client = StateClient.connect(addresses, options);
                        Session session = Session.connect(addresses, options)) {
                    awaitAnswer(Optional.of("later"), () -> client.keyValues()
                            .get("cluster", ReadConsistency.LOCAL)
                            .map(KeyValue::text));
                    client.keyValues().put("count", bytes(count));
                    awaitAnswer(Optional.of(count), () -> session.keyValues()
                            .get("count", ReadConsistency.LINEARIZABLE)
                            .map(KeyValue::text));
                    assertThat(session.locks().acquire("stock", Duration.ofMinutes(1), Duration.ZERO))
                            .isEmpty();
                }
            }
            assertThat(Cli.run("member", "list", "--cluster", addresses(1)).out())
                    .contains("n1")
                    .doesNotContain("n2");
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

    private static <T> void awaitAnswer(T expected, Callable<T> question) {
        await().atMost(JarProcess.PATIENCE).until(question, expected::equals);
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
