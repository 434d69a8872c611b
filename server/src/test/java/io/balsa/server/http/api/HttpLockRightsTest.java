package io.balsa.server.http.api;

import static io.balsa.server.support.HttpApiClient.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may release a lock through the HTTP port, in a cluster with users. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class HttpLockRightsTest {
    @AutoClose
    private static ServedNode node;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        try (StateClient application = node.node().withoutSession(SessionOptions.defaults())) {
            Users users = application.users();
            users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            users.addRole("worker", List.of(new Grant(Right.LOCK, "jobs/")));
            users.addRole("other", List.of(new Grant(Right.LOCK, "other/")));
            users.add("alice", Optional.of("secret"), Set.of("worker"), false);
            users.add("bob", Optional.of("secret"), Set.of("worker"), false);
            users.add("carol", Optional.of("secret"), Set.of("other"), false);
        }
    }

    private static HttpApiClient as(String user) {
        return as(user, node);
    }

    private static HttpApiClient as(String user, ServedNode served) {
        String pair = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        return new HttpApiClient(
                HttpClient.newHttpClient(), "http://" + served.http(), "Authorization", "Basic " + pair);
    }

    private static Answer release(String user, Object lease) {
        return as(user).send("DELETE", "/v1/lock?lease=" + encoded(lease), "");
    }

    @Test
    void eachUserWithTheRightReleasesALock() {
        for (String user : List.of("alice", "bob", "root")) {
            Answer held = as("alice").send("POST", "/v1/lock?name=jobs/1", "{\"ttl\":\"1m\"}");
            assertThat(held.status()).as(held.toString()).isEqualTo(200);
            Answer refused = release("carol", held.get("lease"));
            assertThat(refused.status()).isEqualTo(403);
            assertThat(refused.get("error").toString()).contains("user carol may not");
            assertThat(release(user, held.get("lease")).json()).containsEntry("released", true);
            assertThat(release(user, held.get("lease")).json()).containsEntry("released", false);
        }
    }

    @Test
    void aPreparedUserKeepsItsLockWhenAuthenticationIsTurnedOn(@TempDir Path directory) {
        try (ServedNode open = ServedNode.alone(directory);
                StateClient application = open.node().withoutSession(SessionOptions.defaults())) {
            HttpApiClient alice = as("alice", open);
            Answer held = alice.send("POST", "/v1/lock?name=jobs/1", "{\"ttl\":\"5m\"}");
            String lease = "/v1/lock?lease=" + encoded(held.get("lease"));

            Users users = application.users();
            users.addRole("worker", List.of(new Grant(Right.LOCK, "jobs/")));
            users.prepare("alice", Optional.of("secret"), Set.of("worker"), false);
            assertThat(users.listPrepared()).containsExactly(new Users.User("alice", List.of("worker"), true, false));
            assertThat(users.list().users()).isEmpty();
            assertThat(alice.send("PUT", lease, "").status()).isEqualTo(200);
            assertThat(as("nobody", open).send("GET", "/v1/locks", "").status()).isEqualTo(200);

            users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            Answer renewed = alice.send("PUT", lease, "");
            assertThat(renewed.status()).as(renewed.toString()).isEqualTo(200);
            assertThat(as("nobody", open).send("GET", "/v1/locks", "").status()).isEqualTo(401);
            assertThat(alice.send("DELETE", lease, "").json()).containsEntry("released", true);
        }
    }

    @Test
    void aLockOfASessionIsReleasedToo() {
        try (Session session = node.node().openSession()) {
            String lease = session.locks()
                    .acquire("jobs/2", Duration.ofMinutes(1), Duration.ZERO)
                    .orElseThrow()
                    .id()
                    .toString();
            assertThat(release("root", lease).json()).containsEntry("released", true);
            assertThat(session.locks().show("jobs/2").isHeld()).isFalse();
        }
    }
}
