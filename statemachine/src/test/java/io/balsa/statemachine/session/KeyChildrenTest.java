package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists of one level of keys and folders. */
class KeyChildrenTest {
    private static final String HIGHEST = Character.toString(Character.MAX_CODE_POINT);

    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private final KeyValues writer = CLIENTS.connect().keyValues();
    private ObservedServer server;

    private KeyValues reader() {
        return reader(_ -> {});
    }

    private KeyValues reader(Consumer<Query.Builder> change) {
        server = new ObservedServer(CLIENTS.connection(), change);
        return CLIENTS.withoutSession(CLIENTS.through(server), SessionOptions.defaults())
                .keyValues();
    }

    private void put(Stream<String> keys) {
        keys.map(key -> writer.putAsync(key, "value")).toList().forEach(CompletableFuture::join);
    }

    private int keysSent() {
        return server.responses.stream()
                .mapToInt(response -> response.getKeyList().getKeysCount())
                .sum();
    }

    /** Continues by the last name alone, as HTTP clients may. */
    private static List<String> inPages(KeyValues values, String prefix, String delimiter, int limit) {
        List<String> names = new ArrayList<>();
        KeyChildren page;
        do {
            String after = names.isEmpty() ? "" : names.get(names.size() - 1);
            page = values.pageChildren(KeyRange.of(prefix).after(after).first(limit), delimiter);
            assertThat(page.names()).hasSizeBetween(page.more() ? limit : 1, limit);
            names.addAll(page.names());
        } while (page.more());
        return names;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 100})
    void pagesHaveEachKeyAndFolderOnceWithoutReadingTheFolders(int limit) {
        String longest = "a/" + "x".repeat((int) StateLimit.KEY_BYTES.value() - 3) + "/";
        put(Stream.of("a", "a/", "a//x", "a/b", "a/b.c", "a/b0", "a/b/" + HIGHEST, longest, "a/é/x", "a/é/y", "b"));
        put(IntStream.range(0, 200).mapToObj(i -> "a/b/" + i));
        KeyValues values = reader();

        assertThat(inPages(values, "a/", "/", limit))
                .containsExactly("a/", "a//", "a/b", "a/b.c", "a/b/", "a/b0", longest, "a/é/");
        assertThat(keysSent()).isEqualTo(8);

        KeyChildren all = values.listChildren(KeyRange.of("a/").withValues(), "/");
        assertThat(all.keys()).extracting(KeyInfo::key).containsExactly("a/", "a/b", "a/b.c", "a/b0");
        assertThat(all.keys()).extracting(KeyInfo::text).containsOnly("value");
        assertThat(all.folders()).containsExactly("a//", "a/b/", longest, "a/é/");
        assertThat(all.more()).isFalse();
        assertThat(values.listChildren(KeyRange.of("a/").after("a/b/1").first(1), "/")
                        .names())
                .as("after a key within a folder")
                .containsExactly("a/b0");
        assertThat(values.listChildren(KeyRange.of("nothing/"), "/").names()).isEmpty();
    }

    /** The delimiters end with the characters whose successor is longer, or does not exist. */
    @ParameterizedTest
    @ValueSource(strings = {"::", "\0", "\u007f", "\u07ff", "\ud7ff", "\uffff", "\udbff\udfff"})
    void anyDelimiterGivesTheLevelOfTheFlatList(String delimiter) {
        String prefix = "any" + delimiter.hashCode() + delimiter;
        List<String> parts = List.of(delimiter, delimiter, ":", "a", "\u0080", "\ue000", HIGHEST);
        Random random = new Random(1);
        put(IntStream.range(0, 60)
                .mapToObj(i ->
                        random.ints(3, 0, parts.size()).mapToObj(parts::get).reduce(prefix, String::concat)));
        List<String> expected = writer.list(KeyRange.of(prefix)).stream()
                .map(KeyInfo::key)
                .map(key -> {
                    int found = key.indexOf(delimiter, prefix.length());
                    return found < 0 ? key : key.substring(0, found + delimiter.length());
                })
                .distinct()
                .toList();

        assertThat(inPages(reader(), prefix, delimiter, 3)).isEqualTo(expected);
    }

    @Test
    void aServerThatIgnoresTheDelimiterFailsTheList() {
        put(Stream.of("older/a/1", "older/a/2"));
        KeyValues values = reader(query -> query.getListKeysBuilder().clearDelimiter());

        assertThatThrownBy(() -> values.listChildren(KeyRange.of("older/"), "/"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("the server has an older version than this client");
    }

    @Test
    void laterPagesShowTheRevisionOfTheFirst() {
        String prefix = "revision/";
        put(Stream.of("a/1", "b/1", "c/1", "d").map(prefix::concat));
        writer.delete(prefix + "c/1");
        KeyValues values = reader();
        KeyRange range = KeyRange.of(prefix);
        KeyChildren first = values.pageChildren(range.first(1), "/");

        writer.delete(prefix + "b/1");
        put(Stream.of("b/0", "bb/1", "c/2", "e/1").map(prefix::concat));

        KeyChildren rest = values.pageChildren(range.after(first), "/");
        assertThat(rest.names()).containsExactly(prefix + "b/", prefix + "d");
        assertThat(rest.revision()).isEqualTo(first.revision());
    }

    @Test
    void aLongListTakesOneRequestPerPageAtOneRevision() throws Exception {
        put(IntStream.range(0, 2_200).mapToObj(i -> "long/" + i / 2 + "/" + i));
        KeyValues values = reader();

        KeyChildren all = TestClients.done(
                values.listChildrenAsync(KeyRange.of("long/").withValues(), "/", ReadConsistency.LOCAL));

        assertThat(all.folders()).hasSize(1_100).isSorted();
        assertThat(server.responses).hasSize(2).allSatisfy(response -> {
            assertThat(response.getKeyList().getShownRevision()).isEqualTo(all.revision());
            assertThat(response.getKeyList().getKeysList())
                    .allMatch(key -> key.getValue().isEmpty());
        });
        assertThat(values.pageChildren(KeyRange.of("long/"), "/").folders()).hasSize(1_000);
        KeyChildren most = values.listChildren(KeyRange.of("long/").first(1_050), "/");
        assertThat(most.folders()).hasSize(1_050);
        assertThat(most.more()).isTrue();
    }

    @Test
    void aPageEndsAtTheSizeOfAResponse() {
        for (int i = 0; i < 5; i++) {
            writer.put("large:" + i, new byte[1_000_000]);
        }
        KeyValues values = reader();
        KeyRange range = KeyRange.of("large:").withValues();

        KeyChildren page = values.pageChildren(range, ":");

        assertThat(page.names()).containsExactly("large:0", "large:1", "large:2");
        assertThat(page.more()).isTrue();
        assertThat(values.listChildren(range, ":").keys()).hasSize(5);
    }

    @Test
    void aPrefixADelimiterAndAPositionMayBeAsLongAsAKey() {
        int maxBytes = (int) StateLimit.KEY_BYTES.value();
        String stem = "max/" + "é".repeat((maxBytes - 6) / 2);
        List<String> longest = List.of(stem + "a/", stem + "bb", stem + "b\u007f", stem + "c/");
        put(longest.stream());

        for (String delimiter : List.of("/", "\u007f")) {
            assertThat(inPages(writer, stem, delimiter, 1)).isEqualTo(longest);
        }
        String key = longest.get(0);
        assertThat(writer.listChildren(KeyRange.of(key), "/").keys())
                .extracting(KeyInfo::key)
                .containsExactly(key);
        assertThat(writer.listChildren(KeyRange.of("").after("max").first(1), key)
                        .folders())
                .containsExactly(key);

        String tooLong = key + "x";
        assertRejected(KeyRange.of(tooLong), "/", "the beginning of the keys");
        assertRejected(KeyRange.of(stem).after(tooLong), "/", "the key to go on after");
        assertRejected(KeyRange.of(stem), tooLong, "the delimiter");
    }

    @Test
    void rejectsWhatHasNoLevels() {
        assertRejected(KeyRange.of("a"), "", "the delimiter is empty");
        assertRejected(KeyRange.of("a"), "\ud800", "the delimiter");
        assertRejected(KeyRange.ofKey("a"), "/", "KeyRange.of(prefix)");
        assertRejected(KeyRange.between("a", "b"), "/", "KeyRange.of(prefix)");
    }

    private void assertRejected(KeyRange range, String delimiter, String reason) {
        assertThatThrownBy(() -> writer.listChildren(range, delimiter))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
    }
}
