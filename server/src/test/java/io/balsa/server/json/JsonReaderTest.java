package io.balsa.server.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testrules.TestSeeds;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonReaderTest {
    @Test
    void readsEachKindOfValue() {
        assertThat(JsonReader.read(" {\"a\" : [1, -2.5e3, true, false, null, {}, []], \"b\\n\\u00e9\\\"\":\"ü/\\/\"} "))
                .isEqualTo(Map.of(
                        "a",
                        Arrays.asList(
                                new BigDecimal("1"), new BigDecimal("-2.5e3"), true, false, null, Map.of(), List.of()),
                        "b\né\"",
                        "ü//"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[1,]",
                "{\"a\":1,}",
                "{'a':1}",
                "01",
                "1.",
                "+1",
                "NaN",
                "tru",
                "\"a",
                "\"\\x\"",
                "\"\\u12\"",
                "\"a\nb\"",
                "1 2",
                "{\"a\" 1}",
                "{\"a\":1,\"a\":2}",
                "- 1",
                "1e9999",
                "nullx"
            })
    void refusesWhatIsNotJson(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> JsonReader.read(text));
    }

    @Test
    void refusesDeepValuesAndOtherEncodings() {
        for (String text : List.of("[".repeat(33) + "]".repeat(33), "1".repeat(65))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> JsonReader.read(text))
                    .withMessageStartingWith(
                            "the JSON text has more than 32 levels, a number of more than 64 characters");
        }
        assertThat(JsonReader.read("[".repeat(32) + "]".repeat(32))).isNotNull();
        assertThatIllegalArgumentException().isThrownBy(() -> JsonReader.read(new byte[] {'"', (byte) 0xff, '"'}));
    }

    @Test
    @Tag("case-100")
    void takesAStringExactlyOrNotAtAll() {
        assertThat(JsonReader.read("\"\\ud83d\\ude00\"")).isEqualTo("\ud83d\ude00");
        for (String half : List.of("\"\\ud83d\"", "\"\\ude00\\ud83d\"", "{\"\\ud83d\":1}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> JsonReader.read(half))
                    .withMessageContaining("half of a surrogate pair");
        }
        assertThat(JsonReader.read("\ufeff{}".getBytes(StandardCharsets.UTF_8))).isEqualTo(Map.of());
    }

    @Test
    @Tag("random")
    void readsWhatTheWriterWrites() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            Object value = value(random, 0);
            String json = JsonWriter.write(value);
            assertThat(JsonReader.read(json.getBytes(StandardCharsets.UTF_8)))
                    .as("seed %d: %s", seed, json)
                    .isEqualTo(value);
        }
    }

    private static Object value(Random random, int depth) {
        int kind = random.nextInt(depth > 4 ? 4 : 6);
        if (kind == 0) {
            return null;
        } else if (kind == 1) {
            return random.nextBoolean();
        } else if (kind == 2) {
            return new BigDecimal(random.nextLong());
        } else if (kind == 3) {
            return text(random);
        } else if (kind == 4) {
            List<Object> items = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                items.add(value(random, depth + 1));
            }
            return items;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            fields.put(text(random), value(random, depth + 1));
        }
        return fields;
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
            int c = random.nextInt(random.nextBoolean() ? 0x80 : Character.MAX_CODE_POINT + 1);
            text.appendCodePoint(Character.getType(c) == Character.SURROGATE ? 'x' : c);
        }
        return text.toString();
    }

    /** Each empty object takes twenty times the memory of its text. */
    @Test
    void rejectsMoreValuesThanAnyRequestHas() {
        assertThatThrownBy(() -> JsonReader.read("[" + "{},".repeat(JsonReader.MAX_TOKENS) + "1]"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("more than " + JsonReader.MAX_TOKENS);
    }
}
