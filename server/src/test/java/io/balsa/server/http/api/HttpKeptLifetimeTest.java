package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.Credentials;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may update a key of another user's session, and keep its lifetime. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class HttpKeptLifetimeTest {
    @AutoClose
    private static ServedNode node;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        try (StateClient application = node.node().withoutSession(SessionOptions.defaults())) {
            Users users = application.users();
            users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            users.addRole("writer", List.of(new Grant(Right.WRITE, "workers/")));
            users.addRole("reader", List.of(new Grant(Right.READ, "workers/"), new Grant(Right.WRITE, "other/")));
            users.add("owner", Optional.of("secret"), Set.of("writer"), false);
            users.add("writer", Optional.of("secret"), Set.of("writer"), false);
            users.add("reader", Optional.of("secret"), Set.of("reader"), false);
        }
    }

    private static HttpApiClient as(String user) {
        String pair = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        return new HttpApiClient(HttpClient.newHttpClient(), "http://" + node.http(), "Authorization", "Basic " + pair);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            PUT  | /v1/key?name=workers/7 | {"value":"new","keepLifetime":true}
            PUT  | /v1/key?name=workers/7 | {"value":"new","keepLifetime":true,"expectRevision":REVISION}
            POST | /v1/transaction        | {"then":[{"put":"workers/7","value":"new","keepLifetime":true}]}
            """)
    void itNeedsOnlyThePermissionToWrite(String method, String path, String template) {
        SessionOptions options = SessionOptions.builder()
                .credentials(Credentials.password("owner", "secret"))
                .build();
        try (Session owner = Session.connect(node.node().clientAddress(), options)) {
            long revision = owner.keyValues().put("workers/7", "old", Lifetime.session());
            String body = template.replace("REVISION", Long.toString(revision));

            assertThat(as("reader").send(method, path, body).status()).isEqualTo(403);
            Answer written = as("writer").send(method, path, body);
            assertThat(written.status()).as(written.toString()).isEqualTo(200);

            KeyValue value = owner.keyValues().get("workers/7").orElseThrow();
            assertThat(value.text()).isEqualTo("new");
            assertThat(value.session()).isEqualTo(owner.id());
        }
        assertThat(as("reader").get("/v1/key?name=workers/7").status()).isEqualTo(404);
    }
}
