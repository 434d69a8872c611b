package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.http.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class YamlSyntaxTest {
    private static void check(String text) {
        YamlSyntax.check(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void acceptsWhatSpringReads() {
        assertThatCode(() -> {
                    check("");
                    check("a: a\r\nb: {a: [a, a], b: größer}\r\n---\r\na: '{cipher}1f'\r\n");
                    check("base: &base {a: 1}\nshop:\n  <<: *base\n  a: ${other:2}\n");
                })
                .doesNotThrowAnyException();
    }

    @Test
    void namesTheLineAndTheProblem() {
        Map.of(
                        "a: 1\n b: 2",
                        "line 2: mapping values are not allowed",
                        "a:\n\tb: 2",
                        "line 2: found character",
                        "a: 1\n---\nb: [",
                        "line 3: ",
                        "a: {b: 1}\nc: 1\na: 2",
                        "line 3: duplicate key 'a'",
                        "a: &x 1\n---\nb: *x",
                        "line 3: the alias has no anchor; put a text that begins with * in quotes",
                        "a: 1\r\nb: 😀\r\n\033c: 3",
                        "line 3: the character U+001B is not allowed",
                        "# comment\n".repeat(5_000) + "a: \0\nb: \0",
                        "line 5001: the character U+0000",
                        "[".repeat(100_000),
                        "more than 50 levels")
                .forEach((text, problem) -> assertThatThrownBy(() -> check(text))
                        .isInstanceOf(ApiException.class)
                        .hasMessageContaining(problem));
        assertThatThrownBy(() -> YamlSyntax.check(new byte[] {'a', (byte) 0xff, 'b'}))
                .isInstanceOf(ApiException.class);
    }
}
