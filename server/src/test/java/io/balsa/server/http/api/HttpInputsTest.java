package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Inputs;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the HTTP port takes from a request, and what it refuses. */
@Timeout(TestTimeouts.TEST_SECONDS)
class HttpInputsTest {
    private static ServedNode node;
    private static HttpApiClient http;
    private static StateClient java;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        http = HttpApiClient.of(node.http());
        java = node.node().withoutSession(SessionOptions.defaults());
    }

    @AfterAll
    static void stopTheNode() {
        java.close();
        node.close();
    }

    private static List<Route> routes() {
        return HttpApi.API.routes();
    }

    private static String query(Route route, String value) {
        return route.inputs().parameters().stream()
                .filter(Inputs.Parameter::isRequired)
                .map(parameter -> parameter.name() + "=" + value)
                .collect(Collectors.joining("&", "?", "&"));
    }

    private static void assertRefused(Answer answer, String reason) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json()).containsEntry("code", "invalid");
        assertThat((String) answer.get("error")).contains(reason);
    }

    @ParameterizedTest
    @MethodSource("routes")
    @Tag("case-101")
    void noRouteTakesUnknownOrRepeatedOrEmptyParameters(Route route) {
        assertRefused(
                http.send(route.method(), route.path() + query(route, "1") + "unknown=1", ""),
                "there is no parameter 'unknown' here");
        for (Inputs.Parameter parameter : route.inputs().parameters()) {
            String name = parameter.name();
            assertRefused(
                    http.send(route.method(), route.path() + "?" + name + "=1&" + name + "=1", ""), "comes twice");
            if (!parameter.mayBeEmpty()) {
                assertRefused(http.send(route.method(), route.path() + "?" + name + "=", ""), "is empty");
            }
        }
        if (!query(route, "").equals("?&")) {
            assertRefused(http.send(route.method(), route.path(), ""), "is missing: add ?");
        }
    }

    @ParameterizedTest
    @MethodSource("routes")
    @Tag("case-101")
    void noRouteTakesUnknownFields(Route route) {
        assertRefused(
                http.send(route.method(), route.path() + query(route, "1"), "{\"unknown\":1}"),
                "there is no field 'unknown' here");
    }

    /** Each name is what the bytes of the address mean; a program may encode more of them than it must. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "job;1", "job;2", "Straße", "東京", "a+b", "a b", "a/b", "a%2Fb", "..", "a//b", "a?b", "a&b", "a=b",
                "a\0b"
            })
    @Tag("case-100")
    void aNameIsTheSameAsInJava(String name) {
        java.keyValues().put(name, "value of " + name);
        String plain = name.replace("%", "%25")
                .replace("&", "%26")
                .replace("+", "%2B")
                .replace(" ", "+")
                .replace("\0", "%00");
        StringBuilder encoded = new StringBuilder();
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
            encoded.append("%%%02x".formatted(each));
        }
        for (String written : List.of(plain, encoded.toString())) {
            assertThat(get("/v1/key?name=" + written)).contains("\"value\":\"value of ");
        }
    }

    /** Sends the address in UTF-8, which Java's own client would encode. */
    private static String get(String target) {
        try (RawConnection connection = RawConnection.to(node.http())) {
            connection.send(new String(
                    ("GET " + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8),
                    StandardCharsets.ISO_8859_1));
            return connection.rest();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%FF", "%C3", "%C0%80", "%ED%A0%80", "%", "%4", "%zz", "%+1", "a#b"})
    @Tag("case-100")
    void whatIsNoTextIsRefused(String name) {
        assertThat(get("/v1/key?name=" + name)).startsWith("HTTP/1.1 400 ").contains("the parameter 'name'");
        assertThat(get("/v1/key?name=x&" + name + "=1")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    @Tag("case-100")
    void aBodyInAnotherEncodingIsRefused() {
        String body = "{\"value\":\"\u00c3\u00a9\"}";
        String head = "PUT /v1/key?name=latin HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                + body.length() + "\r\nContent-Type: application/json; charset=";
        for (String charset : List.of("iso-8859-1", "UTF-8", "\"utf-8\"")) {
            try (RawConnection connection = RawConnection.to(node.http())) {
                connection.send(head + charset + "\r\n\r\n" + body);
                assertThat(connection.line()).startsWith("HTTP/1.1 " + (charset.startsWith("iso") ? 415 : 200));
            }
        }
        assertThat(java.keyValues().get("latin").orElseThrow().text()).isEqualTo("\u00e9");
    }

    /** Some libraries name another encoding for each body. That makes no difference to a text in ASCII. */
    @Test
    void anAsciiBodyMayHaveAnyNameOfItsEncoding() {
        String body = "{\"value\":\"plain\"}";
        for (String charset : List.of("ISO-8859-1", "us-ascii", "utf8", "latin1", "\"utf-8\" ")) {
            try (RawConnection connection = RawConnection.to(node.http())) {
                connection.send("PUT /v1/key?name=ascii HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length()
                        + "\r\nContent-Type: application/json; charset=" + charset + "\r\n\r\n" + body);
                assertThat(connection.line()).as(charset).startsWith("HTTP/1.1 200 ");
            }
        }
    }
}
