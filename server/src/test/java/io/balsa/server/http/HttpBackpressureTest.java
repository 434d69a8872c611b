package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.RawConnection;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The HTTP port at its limits of memory and connections. No timeout of the port frees anything within the time of a test. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpBackpressureTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final PortLimits LIMITS =
            PortLimits.DEFAULT.withStall(NEVER).withCapacityWait(NEVER).withRequestTimeout(NEVER);

    /** Six times as large in JSON, which is more than the buffers of a connection take. */
    private static final String CONTROLS = "\u0001".repeat(4 << 20);

    private final MemoryBudget budget = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
    private final Pages pages = new Pages()
            .addQuick("/probe", () -> CompletableFuture.completedFuture(Page.sentence(200, "alive")))
            .add("/large", "GET", Inputs.NONE, call -> withCapacity(call, CONTROLS))
            .add("/small", "GET", Inputs.NONE, call -> withCapacity(call, "small"))
            .add("/upload", "PUT", Inputs.NONE, call -> CompletableFuture.completedFuture(Page.sentence(200, "taken")))
            .addEvents("/events", Inputs.NONE, (call, events) -> CompletableFuture.completedFuture(() -> {}));
    private HttpPort port;

    private static CompletableFuture<Page> withCapacity(Call call, String value) {
        return ApiRequest.of(call, Inputs.NONE)
                .withCapacity(CONTROLS.length(), () -> CompletableFuture.completedFuture(Page.json(Map.of("v", value))))
                .exceptionally(failure -> Gate.pageOf(call, failure));
    }

    private void open(PortLimits limits) {
        port = HttpPort.open(List.of(new HostAndPort("127.0.0.1", 0)), pages, limits, Optional.empty());
        port.use(budget);
    }

    @AfterEach
    void everythingIsReleased() {
        try {
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(Use.values())
                    .allMatch(use -> budget.share(use).usedBytes() == 0));
        } finally {
            port.close();
        }
    }

    private RawConnection send(String request, String... headers) {
        RawConnection connection = RawConnection.to(port.addresses().get(0));
        connection.send(
                request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + String.join("", headers) + "\r\n");
        return connection;
    }

    private String ask(String request, String... headers) {
        try (RawConnection connection = send(request, headers)) {
            return connection.rest();
        }
    }

    @Test
    void aResponseHoldsItsValuesAndNotTheirEscapes() {
        open(LIMITS);
        try (RawConnection slow = send("GET /large")) {
            assertThat(slow.line()).isEqualTo("HTTP/1.1 200 OK");
            await().atMost(JarProcess.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(budget.share(Use.RESPONSES).usedBytes()).isBetween(4L << 20, 5L << 20));
            String json = "{\"v\":\"" + "\\u0001".repeat(CONTROLS.length()) + "\"}\n";
            String rest = slow.rest();
            assertThat(rest.substring(0, rest.indexOf('{'))).contains("content-length: " + json.length());
            assertThat(rest.endsWith("\r\n\r\n" + json)).isTrue();
        }
    }

    @Test
    void aStalledReaderLosesItsCapacityToAWaitingRequest() {
        open(LIMITS);
        try (RawConnection stalled = send("GET /large")) {
            assertThat(stalled.line()).isEqualTo("HTTP/1.1 200 OK");
            assertThat(ask("GET /small")).endsWith("{\"v\":\"small\"}\n");
            assertThat(stalled.rest().length()).isLessThan(6 * CONTROLS.length());
        }
    }

    @Test
    void aStalledUploadLosesItsCapacityToAWaitingRequest() {
        open(LIMITS);
        String length = "Content-Length: " + RequestBodies.MOST_BYTES + "\r\n";
        String asksFirst = "Expect: 100-continue\r\n";
        try (RawConnection stalled = send("PUT /upload", length, asksFirst)) {
            assertThat(stalled.line()).isEqualTo("HTTP/1.1 100 Continue");
            try (RawConnection next = send("PUT /upload", length, asksFirst)) {
                assertThat(next.line()).isEqualTo("HTTP/1.1 100 Continue");
                next.send("x".repeat(RequestBodies.MOST_BYTES));
                assertThat(next.rest()).endsWith("taken\n");
            }
            assertThat(stalled.rest()).isBlank();
        }
    }

    @Test
    void aRequestWithoutCapacityLearnsOfTheLimit() {
        open(LIMITS.withCapacityWait(Duration.ofMillis(1)));
        Allowance.Hold others = port.memory().responses().reserve(Long.MAX_VALUE);
        assertThat(ask("GET /small"))
                .startsWith("HTTP/1.1 503 ")
                .contains("memory for responses (6.0 MiB for HTTP, of a share of 16.0 MiB)", "a retry can succeed");
        assertThat(ask("GET /probe")).endsWith("alive\n");
        others.release();
    }

    @Test
    void atTheLimitOfConnectionsProbesWorkAndOthersLearnOfIt() {
        open(LIMITS.withConnections(1));
        try (RawConnection watch = send("GET /events")) {
            assertThat(watch.line()).isEqualTo("HTTP/1.1 200 OK");
            assertThat(ask("GET /probe")).endsWith("alive\n");
            assertThat(ask("GET /small")).startsWith("HTTP/1.1 503 ").contains("limit of connections (1,");
            assertThat(ask("GET /events")).startsWith("HTTP/1.1 503 ");
            assertThat(ask("GET /events", "Accept: text/event-stream\r\n"))
                    .startsWith("HTTP/1.1 200 ")
                    .contains("limit of connections (1,", "\nretry: 1000\n\n");
        }
    }
}
