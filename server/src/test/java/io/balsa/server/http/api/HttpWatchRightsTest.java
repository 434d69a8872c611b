package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches and lists of a user who may read only what begins with {@code open/}. */
// A read from a connection can't be interrupted.
@Timeout(value = TestTimeouts.TEST_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpWatchRightsTest {
    private static ServedNode node;
    private static StateClient application;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        application = node.node().withoutSession(SessionOptions.defaults());
        Users users = application.users();
        users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
        users.addRole("reader", List.of(new Grant(Right.READ, "open/")));
        users.add("alice", Optional.of("secret"), Set.of("reader"), false);
    }

    @AfterAll
    static void stopTheNode() {
        application.close();
        node.close();
    }

    private static RawConnection watch(String path) {
        return get("watch/" + path);
    }

    private static RawConnection get(String path) {
        RawConnection connection = RawConnection.to(node.http());
        connection.send("GET /v1/" + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                + "Authorization: Basic "
                + Base64.getEncoder().encodeToString("alice:secret".getBytes(StandardCharsets.UTF_8)) + "\r\n\r\n");
        return connection;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key?name=closed",
                "keys?prefix=closed",
                "keys",
                "key?name=closed&keysOnly=true",
                "keys?prefix=closed&keysOnly=true",
                "lock?name=closed",
                "services?name=closed",
                "services"
            })
    void aWatchWithoutTheRightIsRefused(String path) {
        try (RawConnection connection = watch(path)) {
            // On a busy machine, the first comment may begin the stream before the refusal, which is then an event.
            assertThat(connection.rest())
                    .containsAnyOf("HTTP/1.1 403 Forbidden", "event: error")
                    .contains("\"code\":\"denied\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "open", "opened/", "closed/"})
    void aListShowsNoFolderOfKeysThatTheUserMayNotRead(String prefix) {
        application.users().grantRights("reader", List.of(new Grant(Right.READ, "open/")));
        for (String key : List.of("open/shown/k", "opened/hidden/k", "closed/hidden/k")) {
            application.keyValues().put(key, "");
        }
        try (RawConnection denied = get("keys?delimiter=/&prefix=" + prefix);
                RawConnection allowed = get("keys?delimiter=/&prefix=open/&after=closed/")) {
            assertThat(denied.rest()).contains("403 Forbidden").doesNotContain("folders", "hidden");
            assertThat(allowed.rest()).contains("\"folders\":[\"open/shown/\"]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"key?name=open/k", "keys?prefix=open/", "keys?prefix=open/&keysOnly=true"})
    void aWatchEndsWhenItsUserLosesTheRight(String path) {
        application.users().grantRights("reader", List.of(new Grant(Right.READ, "open/")));
        try (RawConnection connection = watch(path)) {
            assertThat(connection.line()).isEqualTo("HTTP/1.1 200 OK");
            application.users().revokeRights("reader", List.of(new Grant(Right.READ, "open/")));
            application.keyValues().put("open/k", "hidden from " + path);
            assertThat(connection.rest())
                    .contains("event: error", "\"code\":\"denied\"")
                    .doesNotContain("hidden from " + path);
        }
    }
}
