package io.balsa.server.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.statemachine.transaction.Action;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionRequestTest {
    private static TransactionRequest words(String words) {
        return TransactionRequest.of(WordReader.read(words));
    }

    private static TransactionRequest json(String json) {
        return TransactionRequest.of(JsonFields.of("it", JsonReader.read(json), "{}"));
    }

    private static <T> List<String> contents(List<TransactionRequest.Part<T>> parts) {
        return parts.stream().map(part -> part.content().toString()).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            key k exists                     | {"key":"k","exists":true}
            key k isAbsent                   | {"key":"k","isAbsent":true}
            key k hasVersion 7               | {"key":"k","hasVersion":7}
            key k hasRevision 7              | {"key":"k","hasRevision":7}
            key k hasValue v                 | {"key":"k","hasValue":"v"}
            key k hasValue v                 | {"key":"k","hasValueBase64":"dg=="}
            keys "" areUnchangedSince 7 2    | {"keys":"","areUnchangedSince":7,"count":2}
            lock l isFree                    | {"lock":"l","isFree":true}
            lock l isHeldBy 1-2-3@l          | {"lock":"l","isHeldBy":"1-2-3@l"}
            counter c is -5                  | {"counter":"c","is":-5}
            latch c isAtLeast 5              | {"latch":"c","isAtLeast":5}
            service s 1 isRegistered         | {"service":"s","id":"1","isRegistered":true}
            service s 1 isAbsent             | {"service":"s","id":"1","isAbsent":true}
            service s 1 hasRegistration 7    | {"service":"s","id":"1","hasRegistration":7}
            """)
    void conditionsAreTheSameInWordsAndJson(String words, String json) {
        TransactionRequest read = words("when " + words + " then get k");
        assertThat(contents(read.when()))
                .hasSize(1)
                .isEqualTo(contents(json("{\"when\":[" + json + "],\"then\":[{\"get\":\"k\"}]}")
                        .when()));
        assertThat(read.when().get(0).text().get()).isEqualTo(words.replace("\"", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            put k v                          | {"put":"k","value":"v"}
            put k v ttl 30s                  | {"put":"k","valueBase64":"dg==","ttl":"30s"}
            put k v keepLifetime             | {"put":"k","value":"v","keepLifetime":true}
            put k v ttl 30s                  | {"put":"k","value":"v","ttl":"30s","keepLifetime":false}
            delete k                         | {"delete":"k"}
            get k                            | {"get":"k"}
            add counter c -1                 | {"add":-1,"counter":"c"}
            add latch c -1 floor 0           | {"add":-1,"latch":"c","floor":0}
            set counter c 5                  | {"set":5,"counter":"c"}
            getCounter c                     | {"getCounter":"c"}
            getLatch c                       | {"getLatch":"c"}
            release 1-2-3@l                  | {"release":"1-2-3@l"}
            deregister s 1                   | {"deregister":"s","id":"1"}
            """)
    void actionsAreTheSameInWordsAndJson(String words, String json) {
        assertThat(contents(words("otherwise " + words).otherwise()))
                .hasSize(1)
                .isEqualTo(contents(json("{\"otherwise\":[" + json + "]}").otherwise()));
    }

    /** A shell puts variables in the places of names and values. They may have any text. */
    @Test
    @Tag("case-114")
    void noNameAndNoValueBecomesAConditionOrAnAction() {
        for (String text : List.of("then", "when", "otherwise", "put", "ttl", "floor", "--help", "-1", " ", "", "\n")) {
            TransactionRequest read = TransactionRequest.of(
                    List.of("when", "key", text, "hasValue", text, "then", "put", text, text, "delete", text));
            assertThat(read.when()).hasSize(1);
            assertThat(read.then()).extracting(TransactionRequest.Part::content).satisfies(actions -> {
                assertThat(((Action.Put) actions.get(0)).key()).isEqualTo(text);
                assertThat(actions.get(1)).isEqualTo(new Action.Delete(text));
            });
        }
    }

    @Test
    void wordsMayBeInQuotesAndOnSeveralLines() {
        String large = "x y".repeat(300_000);
        assertThat(WordReader.read("then\n  put \"a \\\"b\\\"\\n\" " + "é\"c\r\n\"\" \"" + large + "\"\n"))
                .containsExactly("then", "put", "a \"b\"\n", "é\"c", "", large);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> words("then\nput a \"b"))
                .withMessageContaining("line 2: a quote");
        assertThatIllegalArgumentException().isThrownBy(() -> words("then put a \"b\"c"));
    }

    @Test
    void wordsThatWerePastedFromAShellKeepTheirMeaning() {
        String large = "x\\y".repeat(300_000);
        String text =
                "then put 'a b' '{\"c\":\"\\n\"}' \\\n  put '' it's \\\r\nput {\"d\":1} 'e\nf'\\\n " + large + " \\\n";
        assertThat(WordReader.read(text))
                .containsExactly(
                        "then", "put", "a b", "{\"c\":\"\\n\"}", "put", "", "it's", "put", "{\"d\":1}", "e\nf", large);
        for (String wrong : List.of("'b", "'b'c", "'it'\\''s'", "b\\\nc")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> words("then put a\n" + wrong))
                    .withMessageStartingWith("line 2: a quote");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            put k v                     | first, one of these words is needed: when, then, otherwise; not 'put'
            then                        | after 'then', one of these words is needed: put, delete
            then put k                  | after 'put k', a value is missing
            then putt k v               | after 'then', one of these words is needed: put, delete
            then put k v w              | after 'put k v', one of these words is needed: put, delete
            when key k                  | after 'key k', one of these words is needed: exists, isAbsent
            when key k hasVersion x     | after 'key k hasVersion', a whole number is needed, not 'x'
            when key k hasVersion 0     | at least 1
            when key k exists           | the transaction has no actions
            when lock l isHeldBy 1 then get k | a lease id looks like
            then put k v ttl 5          | has no unit
            then put k v ttl 5s keepLifetime | exclude each other
            then put k v keepLifetime ttl 5s | exclude each other
            """)
    void wrongWordsAreNamedWithTheirPlace(String words, String reason) {
        assertThatIllegalArgumentException().isThrownBy(() -> words(words)).withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {}                                              | the transaction has no actions
            {"than":[]}                                     | there is no field 'than' here
            {"then":{"put":"k"}}                            | the field 'then' must be an array
            {"then":[{"put":"k"}]}                          | the field 'value' is missing in {"put":"k"}
            {"then":[{"putt":"k"}]}                         | {"putt":"k"} needs one of the fields put, delete
            {"then":[{"get":"k","value":"v"}]}              | there is no field 'value' here; the fields are get
            {"then":[{"put":"k","value":"v","delete":"l"}]} | there is no field 'delete' here
            {"when":[{"key":"k","exists":false}],"then":[]} | the field 'exists' can only be true
            """)
    void wrongFieldsAreNamed(String json, String reason) {
        assertThatIllegalArgumentException().isThrownBy(() -> json(json)).withMessageContaining(reason);
    }
}
