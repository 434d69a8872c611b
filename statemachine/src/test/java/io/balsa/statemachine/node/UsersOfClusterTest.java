package io.balsa.statemachine.node;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyListener;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users of a cluster of three nodes. They come to a follower, whose requests go on to the leader. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class UsersOfClusterTest {
    private static final SessionOptions OPTIONS = SessionOptions.defaults();

    private static ClientIdentity client(Optional<Credentials> credentials) {
        return new ClientIdentity("127.0.0.1", Optional.empty(), false, credentials);
    }

    /** The leader takes the first user when it has heard that all members know users. */
    private static boolean isAdded(Users users, String name) {
        try {
            users.add(name, Optional.of("secret"), Set.of(Users.ADMIN), false);
            return true;
        } catch (InvalidRequestException refusal) {
            assertThat(refusal).hasMessageContaining("may not know. Update that node");
            return false;
        }
    }

    @Test
    void aChangeOfRightsCountsOnEachNodeAtOnce() {
        // Changes of users are sent once. So a slow machine must not cost the leadership.
        try (TestCluster cluster = TestCluster.inMemory(3, Duration.ofSeconds(2))) {
            cluster.awaitLeader();
            CoordinationNode node = cluster.node(cluster.awaitFollower());
            try (StateClient application = node.withoutSession(OPTIONS);
                    StateClient unknown = CoordinationNodeAccess.running(node)
                            .user(client(Optional.empty()))
                            .join()
                            .withoutSession(OPTIONS)) {
                unknown.keyValues().put("shop/a", "1");
                Users users = application.users();
                Awaitility.await().atMost(TestTimeouts.DEFAULT).until(() -> isAdded(users, "root"));
                assertThatThrownBy(() -> unknown.keyValues().put("shop/a", "2"))
                        .isInstanceOf(AccessDeniedException.class)
                        .hasMessageContaining("this cluster has users");
                // The leader has refused the command. Local reads know what this node has applied.
                Awaitility.await().atMost(TestTimeouts.DEFAULT).until(node::hasUsers);
                assertThatThrownBy(() -> unknown.keyValues().get("shop/a", ReadConsistency.LOCAL))
                        .isInstanceOf(AccessDeniedException.class);

                users.addRole("seller", List.of(new Grant(Right.WRITE, "shop/")));
                users.add("shop", Optional.empty(), Set.of("seller"), false);
                Users.NewToken token = users.addToken("shop", Optional.of(Duration.ofDays(90)));
                NodeUser shop = CoordinationNodeAccess.running(node)
                        .user(client(Optional.of(Credentials.token(token.text()))))
                        .join();
                assertThat(shop.name()).isEqualTo("shop");
                check(users, shop);

                assertThat(users.removeToken(token.id())).isTrue();
                try (StateClient removed = shop.withoutSession(OPTIONS)) {
                    assertThatThrownBy(() -> removed.keyValues().get("shop/a"))
                            .isInstanceOf(AccessDeniedException.class);
                }
            }
        }
    }

    /** Right after its start, the node has an old state without users. */
    @Test
    void usersAreKnownAfterARestart(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.durable(1, directory)) {
            cluster.awaitLeader();
            try (StateClient application = cluster.node("n1").withoutSession(OPTIONS)) {
                application.keyValues().put("a", "1");
                application.users().add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            }
            cluster.stop("n1");
            CoordinationNode node = cluster.start("n1");
            assertThat(node.hasUsers()).isTrue();
            try (StateClient unknown = CoordinationNodeAccess.running(node)
                    .user(client(Optional.empty()))
                    .join()
                    .withoutSession(OPTIONS)) {
                assertThatThrownBy(() -> unknown.keyValues().get("a", ReadConsistency.LOCAL))
                        .isInstanceOf(AccessDeniedException.class);
            }
        }
    }

    @Test
    void aWatchIsToldNothingAfterItsUserHasLostTheRight() throws InterruptedException {
        try (TestCluster cluster = TestCluster.inMemory(1)) {
            CoordinationNode node = cluster.node(cluster.awaitLeader());
            try (StateClient application = node.withoutSession(OPTIONS)) {
                Users users = application.users();
                users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
                users.addRole("reader", List.of(new Grant(Right.READ, "shop/")));
                users.add("shop", Optional.of("secret"), Set.of("reader"), false);
                BlockingQueue<String> told = new LinkedBlockingQueue<>();
                NodeUser shop = CoordinationNodeAccess.running(node)
                        .user(client(Optional.of(Credentials.password("shop", "secret"))))
                        .join();
                try (StateClient reader = shop.withoutSession(OPTIONS)) {
                    reader.watchKey("shop/a", new KeyListener() {
                        @Override
                        public void onValue(Optional<KeyValue> value) {
                            told.add(value.map(KeyValue::text).orElse("none"));
                        }

                        @Override
                        public boolean waitsForRight() {
                            return false;
                        }

                        @Override
                        public void onEnd(RequestException cause) {
                            told.add(cause.getClass().getSimpleName());
                        }
                    });
                    assertThat(told.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                            .isEqualTo("none");
                    application.keyValues().put("shop/a", "1");
                    assertThat(told.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                            .isEqualTo("1");
                    users.revoke("shop", "reader");
                    application.keyValues().put("shop/a", "2");
                    assertThat(told.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                            .isEqualTo("AccessDeniedException");
                }
            }
        }
    }

    private static void check(Users users, NodeUser shop) {
        try (StateClient values = shop.withoutSession(OPTIONS);
                Session session = shop.openSession(OPTIONS)) {
            values.keyValues().put("shop/a", "3");
            session.keyValues().put("shop/a", "4");
            assertThat(values.keyValues().get("shop/a").orElseThrow().text()).isEqualTo("4");
            assertThatThrownBy(() -> session.locks().acquire("shop/a", Duration.ofSeconds(5), Duration.ZERO))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("balsa role grant seller --lock shop/a");
            assertThat(session.transaction()
                            .then(put("shop/a", "4"), delete("shop/b"))
                            .commit()
                            .succeeded())
                    .isTrue();
            assertThatThrownBy(() -> session.transaction()
                            .when(key("config/a").isAbsent())
                            .then(put("shop/a", "5"))
                            .commit())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("user shop may not read 'config/a'");
            assertThatThrownBy(() -> shop.require(new Demand("member change", "", Set.of(Right.ADMINISTER))))
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> values.users().list()).isInstanceOf(AccessDeniedException.class);

            users.revokeRights("seller", List.of(new Grant(Right.WRITE, "shop/")));
            assertThatThrownBy(() -> values.keyValues().put("shop/a", "5")).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> session.keyValues().put("shop/a", "5")).isInstanceOf(AccessDeniedException.class);
            users.grantRights("seller", List.of(new Grant(Right.WRITE, "")));
            session.keyValues().put("shop/a", "6");
            assertThat(values.keyValues().get("shop/a").orElseThrow().text()).isEqualTo("6");
        }
    }
}
