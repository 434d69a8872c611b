package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What needs other clients beside the HTTP API: watches, waiters and the console. Each test uses its own names. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpApiTest {
    private static final String NASTY = "<img src=x onerror=alert(1)>\"&";

    private static ServedNode node;
    private static HttpApiClient http;
    private static Session session;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        http = HttpApiClient.of(node.http());
        session = node.node().openSession();
    }

    @AfterAll
    static void stopTheNode() {
        session.close();
        node.close();
    }

    @Test
    void showsLocksWithTheirHoldersAndWaiters() throws Exception {
        LockRequest lock = LockRequest.exclusive("a/" + NASTY, Duration.ofMinutes(1));
        session.locks().acquire(lock);
        try (Session waiter = node.node().openSession()) {
            Object unused = waiter.locks().acquireAsync(lock.waiting(Duration.ofMinutes(1)));
            // In the same session, so it comes after the request for the lock.
            waiter.keyValues().put("k", new byte[0]);
            assertThat(list("/v1/locks?prefix=a%2F", "locks")).singleElement().satisfies(listed -> assertThat(listed)
                    .containsEntry("name", lock.name())
                    .containsEntry("waiterCount", 1));
            String name = URLEncoder.encode(lock.name(), StandardCharsets.UTF_8);
            assertThat(list("/v1/lock?name=" + name, "holders")).hasSize(1);
            assertThat(list("/v1/lock?name=" + name, "waiters")).hasSize(1);
        }
        assertThat(list("/v1/locks?prefix=b", "locks")).isEmpty();
        assertThat(http.get("/v1/lock").status()).isEqualTo(400);
    }

    @Test
    void listsOnlyTheFirstLocks() throws Exception {
        for (int i = 0; i <= HttpApi.MOST; i++) {
            Object unused = session.locks().acquireAsync(LockRequest.exclusive("many-" + i, Duration.ofMinutes(1)));
        }
        session.keyValues().put("k", new byte[0]);
        assertThat(list("/v1/locks?prefix=many", "locks")).hasSize(HttpApi.MOST);
        assertThat(http.get("/v1/locks?prefix=many").json()).containsEntry("more", true);
    }

    @Test
    void theConsoleLoadsItsFilesFromThePort() throws Exception {
        HttpResponse<String> console = page("/");
        assertThat(console.headers().firstValue("content-type")).contains("text/html; charset=utf-8");
        assertThat(console.body()).contains("href=\"console.css\"", "src=\"console.js\"");
        assertThat(page("/console.css").statusCode()).isEqualTo(200);
        // Texts of users must stay texts.
        assertThat(page("/console.js").body())
                .contains("textContent")
                .doesNotContain("innerHTML", "insertAdjacentHTML");
        for (String script :
                List.of("cluster", "details", "diff", "editor", "keys", "lists", "parts", "user", "value", "views")) {
            assertThat(page("/console-" + script + ".js").body())
                    .contains("'use strict'")
                    .doesNotContain("innerHTML", "insertAdjacentHTML");
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> list(String path, String field) {
        return (List<Map<String, Object>>) http.get(path).get(field);
    }

    private static Answer put(String key, String value) {
        Answer answer = http.send("PUT", "/v1/key?name=" + key, "{\"value\":\"" + value + "\"}");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        return answer;
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> keys(Map<String, Object> answer) {
        return (List<Map<String, Object>>) answer.get("keys");
    }

    @Test
    @Tag("case-113")
    void aWatchTellsEachChangeOnceAndGoesOn() {
        put("w/a", "1");
        String watch = "/v1/watch/keys?prefix=w/&previous=true";
        try (EventReader events = EventReader.open(http, watch, "")) {
            Map<String, Object> list = events.next();
            assertThat(list).containsEntry("event", "list").containsEntry("reason", "first_state");
            assertThat(keys(list)).extracting(key -> key.get("value")).containsExactly("1");
            String id = events.lastId();
            Answer both = http.send(
                    "POST",
                    "/v1/transaction",
                    "{\"then\":[{\"put\":\"w/a\",\"value\":\"2\"},{\"put\":\"w/b\",\"value\":\"2\"}]}");
            assertThat(events.next()).satisfies(event -> assertBoth(event, both));
            try (EventReader again = EventReader.open(http, watch, id);
                    EventReader byParameter = EventReader.open(http, watch + "&lastEventId=" + id, "")) {
                assertThat(again.next()).satisfies(event -> assertBoth(event, both));
                assertThat(byParameter.next()).satisfies(event -> assertBoth(event, both));
            }
            http.send("DELETE", "/v1/key?name=w/a", "");
            assertThat(keys(events.next())).singleElement().satisfies(key -> assertThat(key)
                    .containsEntry("change", "deleted")
                    .containsEntry("exists", false)
                    .extractingByKey("previous")
                    .hasFieldOrProperty("value"));
        }
    }

    /** The changes of one transaction are in one event. */
    private static void assertBoth(Map<String, Object> event, Answer transaction) {
        assertThat(event).containsEntry("event", "changes");
        assertThat(keys(event)).extracting(key -> key.get("key")).containsExactly("w/a", "w/b");
        assertThat(keys(event)).allSatisfy(key -> assertThat(key)
                .containsEntry("change", "written")
                .containsEntry("revision", transaction.get("revision")));
    }

    @Test
    @Tag("case-117")
    void aWatchOfTooManyValuesIsRefused() {
        String large = "x".repeat(1 << 20);
        for (int i = 0; i < 17; i++) {
            put("large/" + i, large);
        }
        HttpResponse<String> refused = page("/v1/watch/keys?prefix=large/");
        // On a busy machine, the first comment may begin the stream before the refusal, which is then an event.
        assertThat(refused.statusCode()).isIn(413, 200);
        assertThat(refused.body()).contains("\"code\":\"too_large\"", "watch a longer prefix");
        http.send("DELETE", "/v1/keys?prefix=large/", "");
    }

    private static HttpResponse<String> page(String path) {
        return http.exchange(http.request("GET", path, ""), HttpResponse.BodyHandlers.ofString());
    }
}
