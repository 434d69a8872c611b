package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An {@code EventSource} reconnects when a stream with status 200 ends, and gives up for good at any other status. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpReconnectTest {
    private static final String EVENT_SOURCE = "Accept: text/event-stream\r\n";
    private static final String WATCH = "/v1/watch/keys?prefix=a";

    private final CoordinationNode node = OneNode.builder().start();
    private Monitoring port;

    @BeforeEach
    void openThePort(@TempDir Path directory) {
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(directory, HttpApi.API);
    }

    @AfterEach
    void stop() {
        port.close();
        node.close();
    }

    private RawConnection send(String path, String headers) {
        RawConnection connection = RawConnection.to(port.addresses().get(0));
        connection.send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n");
        return connection;
    }

    private String ask(String path, String headers) {
        try (RawConnection connection = send(path, headers)) {
            return connection.rest();
        }
    }

    private static void assertReconnects(String response) {
        assertThat(response)
                .startsWith("HTTP/1.1 200 ")
                .contains("content-type: text/event-stream")
                .doesNotContain("data:")
                .endsWith("\nretry: 1000\n\n\r\n0\r\n\r\n");
    }

    @Test
    void aStartingNodeMakesAnEventSourceReconnectWithItsId() {
        String response = ask(WATCH, EVENT_SOURCE + "Last-Event-ID: 17\r\n");
        assertReconnects(response);
        assertThat(response).contains("\"code\":\"starting\"}\nid: 17\n");
        assertThat(ask(WATCH + "&lastEventId=1%0Adata:x", EVENT_SOURCE)).doesNotContain("data:");
    }

    @Test
    void otherClientsAndOtherRoutesKeepTheStatus() {
        assertThat(ask(WATCH, "")).startsWith("HTTP/1.1 503 ");
        assertThat(ask("/v1/key?name=a", EVENT_SOURCE)).startsWith("HTTP/1.1 503 ");
    }

    @Test
    void aPermanentErrorStaysOne() {
        port.show(node);
        assertThat(ask(WATCH, EVENT_SOURCE + "Last-Event-ID: wrong\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void aFullBudgetMakesAnEventSourceReconnect() {
        port.show(node);
        MemoryShare watches = CoordinationNodeAccess.running(node).memory().share(MemoryBudget.Use.WATCHES);
        watches.charge(watches.limitBytes());
        String response = ask(WATCH, EVENT_SOURCE);
        assertReconnects(response);
        assertThat(response).contains("memory for watches");
        assertThat(ask(WATCH, "")).startsWith("HTTP/1.1 503 ").contains("memory for watches");
    }

    @Test
    void aStoppedNodeMakesAnEventSourceReconnect() {
        port.show(node);
        node.close();
        assertReconnects(ask(WATCH, EVENT_SOURCE));
    }

    /** Version 2 of npm's eventsource takes an id at once, so it would skip a list whose data was cut off. */
    @ParameterizedTest
    @ValueSource(strings = {"key?name=a", "keys?prefix=a", "lock?name=a", "services?name=a"})
    void theIdOfAnEventFollowsItsData(String path) {
        port.show(node);
        try (RawConnection watch = send("/v1/watch/" + path, EVENT_SOURCE)) {
            assertThat(Stream.generate(watch::line)
                            .filter(line -> line.matches("(id|event|data): .*"))
                            .map(line -> line.substring(0, line.indexOf(':')))
                            .limit(3))
                    .containsExactly("event", "data", "id");
        }
    }

    @Test
    void theFirstHeartbeatOfAResumedWatchKeepsTheId() {
        port.show(node);
        try (RawConnection watch = send("/v1/watch/key?name=absent", EVENT_SOURCE + "Last-Event-ID: 0\r\n")) {
            String previous = "";
            for (String line = watch.line(); !line.equals(":"); line = watch.line()) {
                previous = line;
            }
            assertThat(previous).isEqualTo("id: 0");
        }
    }
}
