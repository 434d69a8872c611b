package io.balsa.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.PartitionWorker;
import io.balsa.lock.Partitions;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.port.Credentials;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.node.LocalCluster;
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
}
