package io.balsa.server.command.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.PartitionWorker;
import io.balsa.lock.Partitions;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.port.Credentials;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionCommandTest {
    @Test
    void listsGroupsAndShowsOwnersTokensAndCheckpoints() {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = Session.connect(cluster.clientAddresses());
                Partitions outbox = Partitions.of(session, "outbox", 2)
                        .instanceId("relay-0", Duration.ZERO)
                        .join(partition -> partition.awaitRevocation(Duration.ofHours(1)))) {
            await().atMost(TestTimeouts.DEFAULT).until(() -> outbox.owned().size() == 2);
            outbox.owned().get(1).checkpoint(4711);
            session.keyValues().put("partition/of an application", "");
            String at = cluster.clientAddresses();

            assertThat(Cli.runAt(at, "partition", "list").out())
                    .containsPattern("outbox +2 +1 +0 +0 +0")
                    .doesNotContain("application");
            assertThat(Cli.runAt(at, "partition", "show", "outbox").out())
                    .containsPattern("relay-0 +live +2 +2")
                    .containsPattern("1 +relay-0 +" + outbox.owned().get(1).token() + " +4711 +0");
            assertThat(Cli.runAt(at, "partition", "show", "out").err()).contains("there is no partition group 'out'");
            assertThat(Cli.runAt(at, "partition", "show", "a/b").err()).contains("slash");
        }
    }

    @Test
    @Tag("slow")
    void aUserNeedsOnlyThePrefixOfItsGroup(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            String at = cluster.clientAddresses();
            cluster.awaitLeader(TestTimeouts.DEFAULT);
            String token;
            try (StateClient operator = cluster.nodes().get(0).withoutSession(SessionOptions.defaults())) {
                Users users = operator.users();
                users.add("root", Optional.empty(), Set.of(Users.ADMIN), true);
                users.addRole("relay", List.of(new Grant(Right.WRITE, "partition/outbox/")));
                users.add("relay", Optional.empty(), Set.of("relay"), false);
                token = users.addToken("relay", Optional.empty()).text();
            }
            String login = "--token-file=" + Files.writeString(folder.resolve("token"), token);
            PartitionWorker idle = partition -> partition.awaitRevocation(Duration.ofHours(1));
            try (Session session = Session.connect(
                            at,
                            SessionOptions.builder()
                                    .credentials(Credentials.token(token))
                                    .build());
                    Partitions outbox = Partitions.of(session, "outbox", 1).join(idle)) {
                await().atMost(TestTimeouts.DEFAULT).until(() -> outbox.owned().size() == 1);
                outbox.owned().get(0).checkpoint(4711);

                assertThatThrownBy(() -> Partitions.of(session, "other", 1).join(idle))
                        .isInstanceOf(AccessDeniedException.class)
                        .hasMessageContaining("partition/other/");
                assertThat(Cli.runAt(at, "partition", "show", "outbox", login).succeeded())
                        .contains("4711");
                assertThat(Cli.runAt(at, "partition", "list", "outbox/", login).succeeded())
                        .contains("outbox");
                assertThat(Cli.runAt(at, "partition", "list", login).err()).contains("partition/");
            }
        }
    }

    private static Partitions join(Session session, String id, int count) {
        return Partitions.of(session, "outbox", count)
                .instanceId(id, Duration.ofHours(1))
                .join(partition -> partition.awaitRevocation(Duration.ofHours(1)));
    }

    private static void awaitOwned(Partitions instance, int count) {
        await().until(() -> instance.owned().size() == count);
    }

    @Test
    @Tag("slow")
    void anOperatorEvictsEndsAWaitAndResizes(@TempDir Path folder) {
        try (ServedNode node = ServedNode.alone(folder);
                Session session = Session.connect(node.node().clientAddress().toString());
                Partitions stays = join(session, "a", 4)) {
            HttpApiClient http = HttpApiClient.of(node.http());
            String route = "/v1/partition?name=outbox";
            try (Partitions other = join(session, "b", 4)) {
                awaitOwned(other, 2);
                node.run("partition", "evict", "outbox", "b").succeeded();
                awaitOwned(stays, 4);
                assertThat(node.run("partition", "show", "outbox").out()).containsPattern("b +evicted, .* left +0");
                assertThat(http.send("POST", route, "{\"evict\":\"b\",\"for\":\"0s\"}")
                                .status())
                        .isEqualTo(200);
                awaitOwned(other, 2);
                other.evict("a", Duration.ofHours(1));
                awaitOwned(other, 4);
                node.run("partition", "evict", "outbox", "a", "--for=0s").succeeded();
                awaitOwned(stays, 2);
            }
            await().until(() -> node.run("partition", "show", "outbox").out().contains("away"));
            assertThat(node.run("partition", "evict", "outbox", "b").succeeded())
                    .contains("restart wait");
            awaitOwned(stays, 4);
            assertThat(node.run("partition", "evict", "outbox", "a").err()).contains("keeps its partitions");

            assertThat(http.send("POST", route, "{\"count\":6}").status()).isEqualTo(200);
            awaitOwned(stays, 6);
            assertThat(node.run("partition", "resize", "outbox", "2").err()).contains("drops its partitions 2 to 5");
            awaitOwned(stays, 2);

            assertThat(node.run("partition", "resize", "outbox", "0").err()).contains("from 1 to 16384");
            assertThat(node.run("partition", "resize", "typo", "1").err()).contains("no partition group 'typo'");
            assertThat(http.send("POST", route, "{\"evict\":\"typo\"}").status())
                    .isEqualTo(404);
            assertThat(List.of(
                            "{}",
                            "{\"count\":4294967297}",
                            "{\"count\":1,\"evict\":\"a\"}",
                            "{\"evict\":\"a\",\"for\":\"x\"}"))
                    .allMatch(body -> http.send("POST", route, body).status() == 400);
        }
    }

    private static void fill(Session session, String prefix) {
        for (int bytes : List.of(100_000, 3_000, 0)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            session.keyValues().put(prefix + bytes + "/" + i, new byte[bytes]);
                        }
                    })
                    .isInstanceOf(StateFullException.class);
        }
    }

    @Test
    @Tag("slow")
    void aFullStateStopsNoHandoverAndAFullReserveShowsAsUnowned() {
        try (LocalCluster cluster = LocalCluster.start(1, node -> node.maxStateBytes(2 << 20));
                Session session = Session.connect(cluster.clientAddresses());
                Partitions first = join(session, "a", 128)) {
            awaitOwned(first, 128);
            fill(session, "filler");
            CountDownLatch isFull = new CountDownLatch(1);
            try (Partitions second = Partitions.of(session, "outbox", 128)
                    .revocationTimeout(TestTimeouts.DEFAULT)
                    .join(partition -> isFull.await())) {
                awaitOwned(second, 64);
                second.owned().get(0).checkpoint(1);

                first.evict(second.instanceId(), Duration.ofHours(1));
                awaitOwned(second, 0);
                fill(session, "partition/filler");
                isFull.countDown();
                await().until(() -> first.owned().size() + first.metrics().unowned() == 128);
                session.keyValues().deletePrefix("partition/filler");
                awaitOwned(first, 128);
            }
        }
    }
}
