package io.balsa.server.keyfiles;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.json.JsonWriter;
import io.balsa.server.json.KeyJson;
import io.balsa.server.node.ServedNode;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.transaction.Action;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An export shows one revision, whatever is written between its pages. */
@Timeout(TestTimeouts.TEST_SECONDS)
class KeyExportTest {
    private static final int KEYS = 3_500;
    /** More than the largest history holds. */
    private static final int LARGE_WRITES = 34;

    private static ServedNode node;
    private static StateClient client;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        client = StateClient.connect(node.node().clientAddress().toString());
    }

    @AfterAll
    static void stopIt() {
        client.close();
        node.close();
    }

    /** Java sorts the two kinds of names the other way round. */
    private static String key(String prefix, int number) {
        return prefix + (number % 2 == 0 ? "\uFB01" : "\uD83D\uDE00") + number;
    }

    private static List<String> fill(String prefix) {
        for (int from = 0; from < KEYS; from += 500) {
            client.transaction()
                    .then(IntStream.range(from, from + 500)
                            .mapToObj(i -> put(key(prefix, i), "old " + i))
                            .toArray(Action[]::new))
                    .commit();
        }
        return linesOf(prefix);
    }

    private static List<String> linesOf(String prefix) {
        return client.keyValues().list(KeyRange.of(prefix).withValues()).stream()
                .map(key -> JsonWriter.write(KeyJson.exported(key)))
                .toList();
    }

    private static void change(String prefix, Random random) {
        client.transaction()
                .then(random.ints(0, KEYS + 500)
                        .distinct()
                        .limit(300)
                        .mapToObj(i -> random.nextBoolean() ? delete(key(prefix, i)) : put(key(prefix, i), "new"))
                        .toArray(Action[]::new))
                .commit();
    }

    private static void overflowHistory() {
        IntStream.range(0, LARGE_WRITES).forEach(i -> client.keyValues().put("large", new byte[1 << 20]));
    }

    /** @param beforePage called before each request for a page after the first */
    private static List<String> export(String prefix, long revision, Consumer<KeyRange> beforePage) throws IOException {
        KeyValues values = (KeyValues) Proxy.newProxyInstance(
                KeyValues.class.getClassLoader(), new Class<?>[] {KeyValues.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("page")
                            && arguments[0] instanceof KeyRange range
                            && !range.afterKey().isEmpty()) {
                        beforePage.accept(range);
                    }
                    try {
                        return method.invoke(client.keyValues(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        List<String> lines = new ArrayList<>();
        KeyExport.print(values, prefix, revision, Duration.ofMinutes(1), lines::add);
        return lines;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keysThatChangeAfterTheRevisionIsGoneKeepTheirValues(long seed) throws IOException {
        String prefix = "seed" + seed + "/";
        List<String> before = fill(prefix);
        Random random = new Random(seed);

        List<String> exported = export(prefix, 0, range -> {
            change(prefix, random);
            if (range.revision() != 0 && random.nextInt(3) > 0) {
                throw new CompactedException("as if the history were short");
            }
        });

        assertThat(exported).isEqualTo(before);
    }

    @Test
    @Tag("slow")
    void writesThatOverflowTheHistoryDoNotStopIt() throws IOException {
        List<String> before = fill("busy/");
        long revision = client.keyValues().page(KeyRange.of("busy/").first(1)).revision();
        Random random = new Random(1);
        List<KeyRange> pages = new ArrayList<>();

        List<String> exported = export("busy/", revision, range -> {
            pages.add(range);
            if (pages.size() == 2) {
                overflowHistory();
            }
            change("busy/", random);
        });

        assertThat(exported).isEqualTo(before);
        assertThatThrownBy(() -> export("busy/", revision, range -> {})).isInstanceOf(CompactedException.class);
    }

    @Test
    void anExportLargerThanItsMemoryIsComplete() throws IOException {
        IntStream.range(0, 10).forEach(i -> client.keyValues().put("spool/" + i, ("" + i).repeat(1 << 20)));

        assertThat(export("spool/", 0, range -> {}).equals(linesOf("spool/"))).isTrue();
    }
}
