package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.terminal.StandardOutput;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node comes back without its data, and gets the same requests again. So it issues the same sessions, tokens and revisions. */
@Timeout(TestTimeouts.TEST_SECONDS)
class OtherGenerationTest {
    private static final List<String> HTTP_WATCHES =
            List.of("key?name=k", "keys?prefix=k", "lock?name=http", "services?name=shop");
    private static final List<String> COMMAND_WATCHES = List.of("kv watch k", "service watch shop");

    private static ServedNode node;
    private static HttpApiClient http;
    private static Map<String, String> former;
    private static Map<String, String> current;

    @BeforeAll
    static void startTwice(@TempDir Path directory) throws IOException {
        former = start(Files.createDirectory(directory.resolve("first")));
        node.close();
        current = start(Files.createDirectory(directory.resolve("second")));
        assertThat(current.get("revision")).isEqualTo(former.get("revision"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Returns what the node has issued. */
    private static Map<String, String> start(Path directory) {
        node = ServedNode.alone(directory);
        http = HttpApiClient.of(node.http());
        Map<String, String> issued = new HashMap<>();
        issued.put(
                "revision",
                http.send("PUT", "/v1/key?name=k", "{\"value\":\"v\"}")
                        .get("revision")
                        .toString());
        issued.put("generation", (String) http.get("/v1/status").get("generation"));
        issued.put("http", (String)
                http.send("POST", "/v1/lock?name=http", "{\"ttl\":\"1h\"}").get("lease"));
        issued.put(
                "command", (String) node.run("lock", "acquire", "command", "--ttl=1h", "--timeout=1m", "--output=json")
                        .json()
                        .get("lease"));
        http.send("PUT", "/v1/service?name=shop&id=1", "{\"address\":\"a\",\"ttl\":\"1h\"}");
        for (String watch : HTTP_WATCHES) {
            try (EventReader events = EventReader.open(http, "/v1/watch/" + watch, "")) {
                events.next();
                issued.put(watch, events.lastId());
            }
        }
        COMMAND_WATCHES.forEach(
                watch -> issued.put(watch, (String) firstEvent(watch).get("cursor")));
        return issued;
    }

    /** Its reader exits after one line. */
    private static Map<String, Object> firstEvent(String watch) {
        List<String> words = new ArrayList<>(List.of(watch.split(" ")));
        words.addAll(List.of(
                "--output=json", "--timeout=1m", "--cluster=" + node.node().clientAddress()));
        List<Runnable> exit = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                exit.forEach(Runnable::run);
            }
        };
        StringWriter err = new StringWriter();
        int exitCode = Balsa.run(
                new StandardOutput(out, () -> false, exit::add), new PrintWriter(err), words.toArray(String[]::new));
        assertThat(exitCode).as("%s", err).isZero();
        return Cli.parseJson(
                out.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "command"})
    void aFormerLeaseIsNotTheCurrentOne(String lock) {
        String stale = former.get(lock);
        assertThat(http.send("DELETE", "/v1/lock?lease=" + stale, "").get("released"))
                .isEqualTo(false);
        assertThat(node.run("lock", "release", stale, "--timeout=1m").exitCode())
                .isEqualTo(ExitCode.NOT_FOUND.code());
        String heldBy = "{\"when\":[{\"lock\":\"" + lock + "\",\"isHeldBy\":\"%s\"}],\"then\":[{\"get\":\"k\"}]}";
        assertThat(http.send("POST", "/v1/transaction", heldBy.replace("%s", stale))
                        .status())
                .isEqualTo(409);
        assertThat(http.send("POST", "/v1/transaction", heldBy.replace("%s", current.get(lock)))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void onlyTheCurrentLeaseIsRenewed() {
        assertThat(http.send("PUT", "/v1/lock?lease=" + former.get("http"), "").get("code"))
                .isEqualTo("lost");
        assertThat(http.send("PUT", "/v1/lock?lease=" + current.get("http"), "").status())
                .isEqualTo(200);
    }

    @Test
    void aWatchWithAFormerCursorStartsWithTheCurrentState() {
        for (String watch : HTTP_WATCHES) {
            try (EventReader events = EventReader.open(http, "/v1/watch/" + watch, former.get(watch))) {
                assertThat(events.next().keySet()).as(watch).containsAnyOf("value", "reason", "held", "services");
                assertThat(events.lastId()).endsWith("." + current.get("generation"));
            }
        }
        for (String watch : COMMAND_WATCHES) {
            assertThat(firstEvent(watch + " --from=" + former.get(watch))).containsEntry("event", "list");
        }
    }

    @Test
    void aWatchResumesFromABareRevision() {
        http.send("PUT", "/v1/key?name=bare", "{\"value\":\"v\"}");
        String watch = "/v1/watch/keys?prefix=bare&requireLeader=true";
        try (EventReader events = EventReader.open(http, watch, current.get("revision"))) {
            assertThat(events.next()).containsEntry("event", "changes");
            assertThat(events.lastId()).endsWith("." + current.get("generation"));
        }
    }

    @Test
    void aCommandResumesFromACurrentCursor() {
        Map<String, Object> list = firstEvent("kv watch resumed");
        http.send("PUT", "/v1/key?name=resumed", "{\"value\":\"v\"}");
        assertThat(firstEvent("kv watch resumed --from=" + list.get("cursor"))).containsEntry("event", "changes");
    }

    @Test
    void aRequestThatNamesAFormerGenerationIsRejected() {
        String transaction = "{\"when\":[{\"key\":\"k\",\"hasRevision\":" + former.get("revision")
                + "}],\"then\":[{\"get\":\"k\"}]}";
        assertThat(in(former.get("generation"))
                        .send("POST", "/v1/transaction", transaction)
                        .get("code"))
                .isEqualTo("other_generation");
        assertThat(in(former.get("generation")).get("/v1/keys?prefix=k").status())
                .isEqualTo(412);
        assertThat(in(current.get("generation"))
                        .send("POST", "/v1/transaction", transaction)
                        .status())
                .isEqualTo(200);
        assertThat(in("null").get("/v1/status").status()).isEqualTo(400);
    }

    private static HttpApiClient in(String generation) {
        return new HttpApiClient(HttpClient.newHttpClient(), "http://" + node.http(), "Balsa-Generation", generation);
    }
}
