package io.balsa.server.keyfiles;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.json.JsonReader;
import io.balsa.server.json.KeyJson;
import io.balsa.server.keyfiles.KeyFile.Syntax;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in {@code imports} were written by Consul 1.8.7, and by etcd and etcdctl 3.4.23. */
class KeyFileTest {
    private static final String LINES = "{\"key\":\"a\",\"value\":\"😀\"}\n{\"key\":\"b\",\"valueBase64\":\"AP8=\"}\n";
    private static final String PROPERTIES = "# shop\ndb.url = jdbc:x?a=b\nlist=größe,\\\n    b\nempty=\n";

    private static String fixture(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/imports", name + ".json"));
    }

    private static List<String> samples() throws IOException {
        return List.of(LINES, PROPERTIES, fixture("consul"), fixture("etcd"));
    }

    private static List<String> read(byte[] content) throws IOException {
        List<String> keys = new ArrayList<>();
        new KeyFile(new ByteArrayInputStream(content), warning -> {})
                .read(
                        Syntax.UNKNOWN,
                        key -> keys.add(key.key() + "="
                                + KeyJson.textOf(key.value())
                                        .orElse(HexFormat.of().formatHex(key.value()))
                                + (key.endsWithClient() ? " (client)" : "") + (key.hasFlags() ? " (flags)" : "")));
        return keys;
    }

    private static List<String> read(String content) throws IOException {
        return read(content.getBytes(UTF_8));
    }

    @Test
    void readsTheExportOfConsul() throws IOException {
        assertThat(read(fixture("consul")))
                .containsExactly(
                        "c/binary=00fffe", "c/empty=", "c/folder/=", "c/größe=a \"b\" ]}\nc (flags)", "c/port=8080");
        assertThat(read(fixture("consul-none"))).isEmpty();
    }

    @Test
    void readsTheResponseOfEtcd() throws IOException {
        assertThat(read(fixture("etcd")))
                .containsExactly(
                        "e/binary=00fffe", "e/empty=", "e/größe=a \"b\" ]}\nc", "e/leased=x (client)", "e/port=8080");
        assertThat(read(fixture("etcd-gateway"))).containsExactly("e/empty=", "e/leased=x (client)", "e/port=8080");
        assertThat(read(fixture("etcd-none"))).isEmpty();
        assertThatThrownBy(() -> read(fixture("etcd-limit"))).hasMessageContaining("without --limit");
    }

    @Test
    void readsWhatJqMakesOfAllThree() throws IOException {
        assertThat(
                        read(
                                """
                {"key":"c","flags":18446744073709551615,"value":"ODA4MA=="}
                {"key":"ZQ==","create_revision":2,"mod_revision":2,"version":1,"value":"ODA4MA=="}
                {
                  "key": "b",
                  "value": "ODA4MA=="
                }
                {
                  "count": 1,
                  "kvs": [ { "key": "Zg==", "value": "ODA4MA==" } ]
                }
                """))
                .containsExactly("c=8080 (flags)", "e=8080", "b=ODA4MA==", "f=8080");
    }

    @Test
    void anArrayMayHaveMoreKeysThanOneJsonValue() throws IOException {
        String array = IntStream.range(0, 30_000)
                .mapToObj(i -> "{\"key\":\"😀" + i + "\",\"flags\":0,\"value\":\"\"}")
                .collect(Collectors.joining(",", "\uFEFF[", "]"));

        assertThat(read(array.getBytes(UTF_16LE))).hasSize(30_000).allMatch(key -> key.startsWith("😀"));
    }

    @Test
    void readsProperties() throws IOException {
        assertThat(read(PROPERTIES)).containsExactly("db.url=jdbc:x?a=b", "list=größe,b", "empty=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=%s\n", "# %s\r\n", "{\"key\":\"a\",\"value\":\"%s\"}\n"})
    void anotherEncodingIsRejectedAtItsLine(String entry) {
        for (int before : new int[] {0, 1, 5_000}) {
            String text = entry.replace("%s", "x").repeat(before) + entry.replace("%s", "größe") + entry;
            KeyFile file = new KeyFile(new ByteArrayInputStream(text.getBytes(ISO_8859_1)), warning -> {});

            assertThatThrownBy(() -> file.read(Syntax.UNKNOWN, key -> {})).hasMessageContaining("save it as UTF-8");
            assertThat(file.line()).isEqualTo(before + 1);
        }
    }

    @Test
    void aPipeMayDeliverOneByteAtATime() throws IOException {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            var pipe = new ByteArrayInputStream(("\uFEFF" + LINES).getBytes(charset)) {
                boolean hasMore() {
                    return pos < count;
                }

                @Override
                public synchronized int read(byte[] into, int offset, int length) {
                    return super.read(into, offset, Math.min(1, length));
                }

                @Override
                public synchronized int available() {
                    return 0;
                }
            };
            List<Boolean> hadMoreInput = new ArrayList<>();

            new KeyFile(pipe, warning -> {}).read(Syntax.UNKNOWN, key -> hadMoreInput.add(pipe.hasMore()));

            assertThat(hadMoreInput).hasSize(2).startsWith(true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"#---", "!---", "#--- \r"})
    void theDocumentsOfSpringAreNotMerged(String separator) throws IOException {
        List<KeyEntry> keys = new ArrayList<>();
        byte[] content = ("#----\nport=1\n" + separator + "\n\nport=2\n").getBytes(UTF_8);
        KeyFile file = new KeyFile(new ByteArrayInputStream(content), warning -> {});

        assertThatThrownBy(() -> file.read(Syntax.PROPERTIES, keys::add))
                .hasMessageContaining("balsa kv put NAME.properties - <FILE");
        assertThat(file.line()).isEqualTo(3);
        assertThat(keys).isEmpty();
        assertThat(read(separator + "\na=1\n#----\nb=2\n" + separator)).containsExactly("a=1", "b=2");
    }

    @Test
    void noEntryFillsTheHeap() {
        String half = "\"" + "x".repeat(JsonReader.MAX_CHARS / 2) + "\",";
        for (String content : List.of(
                "a=" + "x".repeat(JsonReader.MAX_CHARS),
                "{\"key\":\"" + "x".repeat(2 * JsonReader.MAX_CHARS),
                "{\"" + "x".repeat(2 * JsonReader.MAX_CHARS),
                "{\"key\":[" + half.repeat(3),
                "{\"key\":[" + "1,".repeat(JsonReader.MAX_TOKENS),
                "{\"key\":" + "[".repeat(100))) {
            assertThatThrownBy(() -> read(content)).hasMessageContaining("has more than");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBinaryFileIsRejectedAtItsBeginning(Syntax syntax) {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        ByteArrayInputStream input = new ByteArrayInputStream(content);

        assertThatThrownBy(() -> new KeyFile(input, warning -> {}).read(syntax, key -> {}))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(input.available()).isGreaterThan(content.length / 2);
    }

    @Test
    void readsRandomPropertiesAsJavaDoes() throws IOException {
        Random random = new Random(1);
        List<String> pieces =
                List.of("a", "b", "ä", "=", ":", " ", "\t", "\\\\", "a\\\n", "#", "!", "\n", "\r\n", "\r");
        for (int i = 0; i < 5_000; i++) {
            String text =
                    random.ints(20, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
            Properties expected = new Properties();
            expected.load(new StringReader(text));
            Map<Object, Object> found = new HashMap<>();

            new KeyFile(new ByteArrayInputStream(text.getBytes(UTF_8)), warning -> {})
                    .read(Syntax.PROPERTIES, key -> found.put(key.key(), new String(key.value(), UTF_8)));

            assertThat(found).as(text).isEqualTo(expected);
        }
    }

    @Test
    void filesAsPeopleSaveThemGiveTheSameKeys() throws IOException {
        for (String sample : samples()) {
            String saved = ("\uFEFF\n \t\n" + sample.replace("}\n", "}\n\n") + "\n \n").replace("\n", "\r\n");
            for (byte[] content : List.of(saved.getBytes(UTF_8), saved.getBytes(UTF_16LE), saved.getBytes(UTF_16BE))) {
                assertThat(read(content)).isNotEmpty().isEqualTo(read(sample));
            }
        }
        assertThat(read(("\uFEFF" + LINES).repeat(2))).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            [{"key":"a","value":"text"}]                  | 1 | if the values are plain text
            [~{"key":"a","flags":0,"value":"a b"}]        | 2 | must be base64
            {"header":{},"kvs":[{"key":"/w=="}]}          | 1 | the key is not UTF-8
            ~{"key":"a","value":""}~{"key":"b"~{"key":"c"} | 3 | at character 1 of line 4
            [{"key":"a","flags":0}~~{"key":"b"}]          | 3 | was expecting comma
            {"key":"a","val~{"key":"b"}                   | 1 | the line ends inside a string, at character 16
            {"count":1,~"kvs":{}}                         | 2 | must be an array
            {"key":"a","value":hunter2}                   | 1 | Unrecognized token: was expecting
            {}                                            | 1 | the field 'key' is missing
            ~~e/port~8080                                 | 3 | add --properties
            a=1~db:~  url: x                              | 2 | add --properties
            a=1~~b=\\u12                                  | 3 | Malformed
            {"key":"a","value":""}~{"error":"no leader"}  | 2 | the export has failed, so keys are missing: no leader
            """)
    void anErrorHasItsLineAndItsCause(String content, long line, String message) {
        KeyFile file =
                new KeyFile(new ByteArrayInputStream(content.replace('~', '\n').getBytes(UTF_8)), warning -> {});

        assertThatThrownBy(() -> file.read(Syntax.UNKNOWN, key -> {})).hasMessageContaining(message);
        assertThat(file.line()).isEqualTo(line);
    }

    @Test
    void aFileThatIsCutOffIsRejected() throws IOException {
        for (String whole : List.of(fixture("consul"), fixture("etcd"))) {
            byte[] content = whole.strip().getBytes(UTF_8);
            for (int length = 1; length < content.length; length++) {
                byte[] part = Arrays.copyOf(content, length);
                assertThatThrownBy(() -> read(part)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void corruptFilesAreReadOrRejectedWithAMessage() throws IOException {
        Random random = new Random(1);
        byte[] special = "{}[]\",:\\\n\0".getBytes(UTF_8);
        for (String sample : samples()) {
            for (int i = 0; i < 2_000; i++) {
                byte[] content = sample.getBytes(UTF_8);
                for (int changes = random.nextInt(3); changes >= 0; changes--) {
                    content[random.nextInt(content.length)] =
                            random.nextBoolean() ? special[random.nextInt(special.length)] : (byte) random.nextInt();
                }
                try {
                    read(content);
                } catch (IllegalArgumentException | IOException rejected) {
                    assertThat(rejected.getMessage()).isNotBlank();
                }
            }
        }
    }
}
