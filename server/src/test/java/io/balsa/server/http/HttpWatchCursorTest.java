package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ids of server-sent events, from which a client resumes. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpWatchCursorTest {
    private static BufferedReader get(HostAndPort address, String path) throws IOException {
        return new BufferedReader(new InputStreamReader(
                URI.create("http://" + address + path).toURL().openStream(), StandardCharsets.UTF_8));
    }

    private static Iterator<String> fields(BufferedReader stream, String... names) {
        return stream.lines()
                .filter(line -> List.of(names).contains(line.split(":", 2)[0]))
                .iterator();
    }

    @Test
    void aHeartbeatAdvancesTheId() throws IOException {
        Pages pages = new Pages().addEvents("/events", Inputs.NONE, (call, events) -> {
            events.advance("17");
            return CompletableFuture.completedFuture(() -> {});
        });
        try (HttpPort port = HttpPort.open(
                        List.of(new HostAndPort("127.0.0.1", 0)),
                        pages,
                        PortLimits.DEFAULT.withHeartbeat(Duration.ofMillis(10)),
                        Optional.empty());
                BufferedReader stream = get(port.addresses().get(0), "/events")) {
            assertThat(stream.lines().limit(8)).containsExactly(":", "", "id: 17", ":", "", ":", "", ":");
        }
    }

    @Test
    void anEntryThatComesInChunksIsOneEvent(@TempDir Path directory) throws IOException {
        try (CoordinationNode node = OneNode.builder().start()) {
            node.awaitReady(JarProcess.PATIENCE);
            try (Session session = node.openSession();
                    Monitoring port = HttpPorts.open(node, directory)) {
                KeyValues values = session.keyValues();
                long revision = 0;
                for (int i = 0; i < 20; i++) {
                    revision = values.put("k/" + i, "x".repeat(250_000));
                }
                values.deletePrefix("k/");
                long later = values.put("k/later", "1");

                try (BufferedReader stream = get(
                        port.addresses().get(0), "/v1/watch/keys?prefix=k/&previous=true&lastEventId=" + revision)) {
                    Iterator<String> data = fields(stream, "data");
                    String deletions = data.next();
                    assertThat(deletions.substring(0, 40)).startsWith("data: {\"event\":\"changes\",");
                    assertThat(Pattern.compile("\"change\":\"deleted\"")
                                    .matcher(deletions)
                                    .results())
                            .hasSize(20);
                    assertThat(deletions.length()).isGreaterThan(20 * 250_000);
                    assertThat(deletions.substring(deletions.length() - 3)).isEqualTo("}]}");
                    assertThat(data.next()).contains("k/later", "\"revision\":" + later);
                }
            }
        }
    }
}
