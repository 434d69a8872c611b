package io.balsa.server.http.api;

import static io.balsa.server.support.HttpApiClient.encoded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.http.Monitoring;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.internal.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs without a library change the state of a cluster of three nodes, each through its HTTP port. */
@Timeout(120)
class HttpChangesTest {
    private static final List<Monitoring> PORTS = new ArrayList<>();
    private static LocalCluster cluster;
    private static HttpApiClient first;
    private static HttpApiClient second;

    @BeforeAll
    static void startTheNodes(@TempDir Path directory) {
        cluster = LocalCluster.start(3);
        cluster.awaitLeader(JarProcess.PATIENCE);
        for (String id : cluster.ids()) {
            cluster.node(id).awaitReady(JarProcess.PATIENCE);
            PORTS.add(HttpPorts.open(cluster.node(id), directory));
        }
        first = clientOf(0);
        second = clientOf(1);
    }

    private static HttpApiClient clientOf(int node) {
        return HttpApiClient.of(PORTS.get(node).addresses().get(0));
    }

    @AfterAll
    static void stopTheNodes() {
        PORTS.forEach(Monitoring::close);
        cluster.close();
    }

    @Test
    void aLockIsHeldByOneClientAndRenewedThroughAnyNode() {
        Answer held = first.send("POST", "/v1/lock?name=l", "{\"ttl\":\"1m\",\"data\":\"host-1\"}");
        assertThat(held.status()).isEqualTo(200);
        assertThat(held.json()).containsEntry("ttlMillis", 60_000);
        String lease = encoded(held.get("lease"));

        assertThat(second.get("/v1/lock?name=l").json()).containsEntry("client", "http from 127.0.0.1");

        Answer refused = second.send("POST", "/v1/lock?name=l", "");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.json()).containsEntry("code", "held");
        assertThat(second.send("PUT", "/v1/lock?lease=" + lease, "").get("token"))
                .isEqualTo(held.get("token"));

        CompletableFuture<Answer> waiting = second.sendLater("POST", "/v1/lock?name=l", "{\"wait\":\"1m\"}");
        await().atMost(JarProcess.PATIENCE)
                .until(() -> first.get("/v1/lock?name=l").get("waiterCount").equals(1));
        assertThat(second.send("DELETE", "/v1/lock?lease=" + lease, "").json()).containsEntry("released", true);
        Answer next = waiting.join();
        assertThat(((Number) next.get("token")).longValue()).isGreaterThan(((Number) held.get("token")).longValue());
        assertThat(first.send("PUT", "/v1/lock?lease=" + lease, "").json()).containsEntry("code", "lost");
        assertThat(first.send("DELETE", "/v1/lock?lease=" + lease, "").json()).containsEntry("released", false);
    }

    /** Each round stops a node through which the client has worked. */
    @Test
    void aLockOutlivesTheNodeThatGaveIt(@TempDir Path directory) {
        Answer held = first.send("POST", "/v1/lock?name=outlives", "{\"ttl\":\"2m\",\"attempt\":\"1\"}");
        assertThat(held.status()).isEqualTo(200);
        PORTS.get(0).close();
        cluster.stop("n1");
        try {
            String lease = encoded(held.get("lease"));
            cluster.awaitLeader(Duration.ofSeconds(30));
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertThat(
                            second.send("PUT", "/v1/lock?lease=" + lease, "").json())
                    .containsEntry("token", held.get("token")));
            assertThat(clientOf(2)
                            .send("POST", "/v1/lock?name=outlives", "{\"ttl\":\"2m\",\"attempt\":\"1\"}")
                            .get("lease"))
                    .isEqualTo(held.get("lease"));
            assertThat(second.send("POST", "/v1/lock?name=outlives", "{\"attempt\":\"2\"}")
                            .status())
                    .isEqualTo(409);
        } finally {
            cluster.start("n1").awaitReady(JarProcess.PATIENCE);
            PORTS.set(0, HttpPorts.open(cluster.node("n1"), directory));
            first = clientOf(0);
        }
    }

    @Test
    void aClientThatLeavesDoesNotWaitForTheLock() {
        Answer held = first.send("POST", "/v1/lock?name=left", "{\"ttl\":\"1m\"}");
        CompletableFuture<Answer> waiting = second.sendLater("POST", "/v1/lock?name=left", "{\"wait\":\"1m\"}");
        await().atMost(JarProcess.PATIENCE)
                .until(() -> first.get("/v1/lock?name=left").get("waiterCount").equals(1));
        HttpApiClient impatient = HttpApiClient.of(PORTS.get(1).addresses().get(0));
        try (RawConnection connection =
                RawConnection.to(PORTS.get(2).addresses().get(0))) {
            connection.send("POST /v1/lock?name=left HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                    + "Content-Length: 13\r\n\r\n{\"wait\":\"1m\"}");
            await().atMost(JarProcess.PATIENCE)
                    .until(() ->
                            first.get("/v1/lock?name=left").get("waiterCount").equals(2));
        }
        await().atMost(JarProcess.PATIENCE)
                .until(() ->
                        impatient.get("/v1/lock?name=left").get("waiterCount").equals(1));
        first.send("DELETE", "/v1/lock?lease=" + encoded(held.get("lease")), "");
        assertThat(waiting.join().status()).isEqualTo(200);
    }

    @Test
    void watchesSendWhatChangesAndGoOnAfterTheLastEvent() {
        try (EventReader key = EventReader.open(second, "/v1/watch/key?name=watched", "");
                EventReader lock = EventReader.open(second, "/v1/watch/lock?name=watched", "");
                EventReader services = EventReader.open(second, "/v1/watch/services?name=watched", "")) {
            assertThat(key.next()).containsEntry("exists", false);
            assertThat(lock.next()).containsEntry("held", false);
            assertThat(services.next()).containsEntry("services", List.of());
            String afterTheList = services.lastId();

            first.send("PUT", "/v1/key?name=watched", "{\"value\":\"new\"}");
            assertThat(key.next()).containsEntry("value", "new");
            first.send("POST", "/v1/lock?name=watched", "{\"data\":\"host-1\"}");
            assertThat(lock.next()).containsEntry("held", true);
            first.send("PUT", "/v1/service?name=watched&id=1", "{\"address\":\"h\"}");
            first.send("PUT", "/v1/service?name=watched&id=2", "{\"address\":\"h\"}");
            assertThat(services.next()).containsEntry("id", "1");
            String afterTheFirst = services.lastId();

            try (EventReader again = EventReader.open(first, "/v1/watch/services?name=watched", afterTheFirst);
                    EventReader byParameter = EventReader.open(
                            first, "/v1/watch/services?name=watched&lastEventId=" + afterTheFirst, "");
                    EventReader all = EventReader.open(first, "/v1/watch/services?name=watched", afterTheList)) {
                assertThat(again.next()).containsEntry("id", "2");
                assertThat(byParameter.next()).containsEntry("id", "2");
                assertThat(all.next()).containsEntry("id", "1");
                assertThat(all.next()).containsEntry("id", "2");
            }
            try (EventReader again = EventReader.open(first, "/v1/watch/key?name=watched", key.lastId())) {
                first.send("DELETE", "/v1/key?name=watched", "");
                assertThat(again.next()).containsEntry("exists", false);
            }
        }
    }

    @Test
    void theLargestValueFitsAndALargerOneDoesNot() {
        String largest = "x".repeat(1 << 20);
        assertThat(first.send("PUT", "/v1/key?name=large", "{\"value\":\"" + largest + "\"}")
                        .status())
                .isEqualTo(200);
        assertThat(first.send("PUT", "/v1/key?name=large", "{\"value\":\"x" + largest + "\"}")
                        .json())
                .containsEntry("code", "too_large");
        assertThat(first.send("PUT", "/v1/key?name=large", "{\"value\":\"" + largest.repeat(3) + "\"}")
                        .status())
                .isEqualTo(413);
        first.send("DELETE", "/v1/key?name=large", "");
    }

    @Test
    void onlyJsonAndNoPageOfAnotherSiteChangesAnything() {
        assertThat(status("text/plain")).isEqualTo(415);
        assertThat(status("application/json; charset=utf-8")).isEqualTo(200);
        assertThat(status("application/json", "Sec-Fetch-Site", "same-origin")).isEqualTo(403);
        assertThat(status("application/json", "Origin", "null")).isEqualTo(403);
    }

    /** The header Host is localhost, as behind a proxy. */
    @ParameterizedTest
    @CsvSource({
        "http://localhost, , 200",
        "http://localhost, same-origin, 200",
        "http://[::1]:7301, same-origin, 200",
        "https://balsa.example, same-origin, 200",
        "http://localhost:8080, , 403",
        "http://localhost:8080, same-site, 403",
        "https://other.example, , 403",
        "https://other.example, cross-site, 403",
        // DNS rebinding.
        "https://localhost, , 403",
        "http://other.example, same-origin, 403",
        "http://127.0.0.1.other.example, same-origin, 403"
    })
    void onlyTheConsoleWritesFromABrowser(String origin, String site, int expected) {
        assertThat(
                        site == null
                                ? status("application/json", "Origin", origin)
                                : status("application/json", "Origin", origin, "Sec-Fetch-Site", site))
                .isEqualTo(expected);
    }

    private static int status(String contentType, String... headers) {
        String more = IntStream.range(0, headers.length / 2)
                .mapToObj(i -> headers[2 * i] + ": " + headers[2 * i + 1] + "\r\n")
                .reduce("", String::concat);
        try (RawConnection connection =
                RawConnection.to(PORTS.get(0).addresses().get(0))) {
            connection.send("PUT /v1/key?name=typed HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + contentType
                    + "\r\n" + more + "Connection: close\r\nContent-Length: 13\r\n\r\n{\"value\":\"x\"}");
            return Integer.parseInt(connection.rest().substring(9, 12));
        }
    }
}
