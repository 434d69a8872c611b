package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.RawConnection;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random changes of good requests get an answer that is not a failure of the node, and the port goes on. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("case-85")
class HttpFuzzTest {
    private static final int REQUESTS = 1_000;

    private static final List<String> GOOD = List.of(
            "GET /v1/key?name=k&consistency=local",
            "PUT /v1/key?name=k {\"value\":\"a\\u00e9\\n\",\"expectAbsent\":false}",
            "PUT /v1/key?name=k {\"valueBase64\":\"/w==\",\"expectRevision\":12}",
            "DELETE /v1/key?name=k",
            "PUT /v1/key?name=k {\"value\":\"a\",\"ttl\":\"1s500ms\"}",
            "PUT /v1/key?name=k {\"value\":\"a\",\"keepLifetime\":true}",
            "GET /v1/keys?prefix=k&after=%6b&limit=10&valueBytes=0&revision=3",
            "GET /v1/keys?from=a&before=z&consistency=lease",
            "GET /v1/keys/count?prefix=k",
            "DELETE /v1/keys?prefix=k",
            "GET /v1/watch/keys?prefix=k&previous=true",
            "POST /v1/transaction {\"when\":[{\"key\":\"k\",\"hasVersion\":1},{\"lock\":\"l\",\"isHeldBy\":\"17-0-42@l\"}],"
                    + "\"then\":[{\"put\":\"k\",\"value\":\"\",\"ttl\":\"1m\"},{\"add\":-1,\"counter\":\"c\",\"floor\":0}],"
                    + "\"otherwise\":[{\"get\":\"k\"},{\"deregister\":\"s\",\"id\":\"1\"}]}",
            "GET /v1/counter?name=c",
            "POST /v1/counter?name=c {\"add\":-12,\"floor\":-1e2}",
            "PUT /v1/counter?name=c {\"value\":0,\"expect\":1}",
            "POST /v1/lock?name=l {\"ttl\":\"1s500ms\",\"mode\":\"permits\",\"permits\":1,\"capacity\":3,\"data\":\"d\"}",
            "PUT /v1/lock?lease=17-0-42@l",
            "DELETE /v1/lock?lease=17-0-42@l",
            "GET /v1/lock?name=l",
            "PUT /v1/service?name=s&id=%31 {\"address\":\"h\",\"port\":80,\"ttl\":\"1s\",\"metadata\":{\"a\":\"b\"}}",
            "DELETE /v1/service?name=s&id=1",
            "GET /v1/services?name=s",
            "GET /v1/watch/services?name=s",
            "GET /v1/openapi.json");

    private static final List<String> HEADERS = List.of(
            "Authorization: Basic YTpi",
            "Authorization: Bearer x",
            "Last-Event-ID: 12-1",
            "Expect: 100-continue",
            "Accept: text/event-stream",
            "Content-Encoding: gzip");

    @AutoClose
    private static ServedNode node;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
    }

    @Test
    @Tag("random")
    void changedRequestsGetAnAnswer() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (int i = 0; i < REQUESTS; i++) {
            String request = request(random);
            try (RawConnection connection = connect()) {
                connection.send(request);
                String status = connection.line();
                assertThat(status)
                        .as("seed %d, request %d: %s", seed, i, request)
                        .matches("HTTP/1.1 (100|2\\d\\d|4\\d\\d|503) .*");
            }
        }
        assertThatItAnswers();
    }

    private static String request(Random random) {
        String good = GOOD.get(random.nextInt(GOOD.size()));
        int bodyAt = good.indexOf(" {");
        String line = bodyAt < 0 ? good : good.substring(0, bodyAt);
        String body = bodyAt < 0 ? "" : changed(good.substring(bodyAt + 1), random);
        String target = changed(line.substring(line.indexOf(' ') + 1), random).replaceAll("[\r\n]", "");
        String header =
                changed(HEADERS.get(random.nextInt(HEADERS.size())), random).replaceAll("[\r\n]", "");
        int length = body.getBytes(StandardCharsets.ISO_8859_1).length;
        return line.substring(0, line.indexOf(' ') + 1) + target + " HTTP/1.1\r\nHost: localhost\r\n" + header
                + "\r\nContent-Type: application/json\r\nContent-Length: " + length + "\r\n\r\n" + body;
    }

    /** Leaves half of the texts as they are. Each character stands for one byte. */
    private static String changed(String text, Random random) {
        StringBuilder changed = new StringBuilder(text);
        for (int changes = Math.max(0, random.nextInt(6) - 2); changes > 0 && changed.length() > 0; changes--) {
            int at = random.nextInt(changed.length());
            int to = Math.min(changed.length(), at + random.nextInt(4));
            String between = random.nextInt(3) == 0
                    ? changed.substring(random.nextInt(changed.length()))
                    : Character.toString((char) random.nextInt(random.nextBoolean() ? 0x80 : 0x100));
            changed.replace(at, to, between);
        }
        return changed.toString();
    }

    @Test
    @Tag("random")
    void anyBytesEndOnlyTheirConnection() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            try (RawConnection connection = connect()) {
                connection.send(changed(changed(request(random), random), random));
                connection.sendNothingMore();
                connection.rest();
            }
        }
        assertThatItAnswers();
    }

    private static void assertThatItAnswers() {
        try (RawConnection connection = connect()) {
            connection.send("GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
            assertThat(connection.rest()).endsWith("live\n");
        }
    }

    private static RawConnection connect() {
        return RawConnection.to(node.http());
    }
}
