package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Browsing and editing keys in the console, in a browser. Each test uses its own folder. */
@Tag("slow")
@Tag("full")
class ConsoleKeysTest {
    @TempDir
    private static Path directory;

    private static Browser browser;
    private static CoordinationNode node;
    private static Monitoring port;
    private static Session session;
    private static KeyValues values;

    @BeforeAll
    static void start() {
        browser = Browser.start(directory);
        browser.resize(1280, 8_000);
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(node, directory);
        session = node.openSession(SessionOptions.defaults());
        values = session.keyValues();
    }

    @AfterAll
    static void stop() {
        if (session != null) {
            session.close();
            port.close();
            node.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    private static String console() {
        return "http://" + port.addresses().get(0) + "/";
    }

    @BeforeEach
    void visit() {
        browser.visit(console());
        browser.navigate("#to-keys");
    }

    /** The browser also reports each rejected request. */
    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.messages()).allMatch(message -> message.contains("/v1/"));
    }

    private static void open(String folder, String name) {
        browser.fill("#keys-prefix", folder);
        browser.click("#keys", name);
        browser.awaitAll("#key-summary", "Revision");
    }

    private static void edit(String text) {
        browser.click("#key", "Edit");
        browser.fill("#key-text", text);
    }

    private static KeyValue stored(String key) {
        return values.get(key).orElseThrow();
    }

    @Test
    void invalidYamlIsSavedOnlyAfterAWarning() {
        values.put("yaml/shop.yaml", "a: 1\n");
        open("yaml/", "shop.yaml");
        edit("a: 1\n b: 2\n");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "not valid YAML: line 2");
        browser.run("document.querySelector('#key-text').value = 'a: 1\\nb: 2\\nc: \\u001b'");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "line 3: the character U+001B");
        browser.fill("#key-text", "a: 1\na: 2\n");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "duplicate key 'a'");
        assertThat(stored("yaml/shop.yaml").text()).isEqualTo("a: 1\n");

        browser.click("#key", "Store invalid YAML");
        browser.awaitAll("#key-value", "a: 2");
    }

    @Test
    void keysAreFoldersWithPages() {
        IntStream.range(1_000, 1_250)
                .mapToObj(i -> values.putAsync("many/keys/k" + i, new byte[0]))
                .toList()
                .forEach(CompletableFuture::join);
        values.put("many/last", "value");
        browser.click("#keys", "many/");
        browser.awaitText("#keys tbody", text -> text.matches("keys/\tfolder\\s+last\tvalue[^\n]*\\s*"));

        browser.click("#keys tbody", "keys/");
        browser.awaitAll("#keys tbody", "k1000", "k1099");
        browser.click("#keys", "Next page");
        browser.awaitAll("#keys tbody", "k1100");
        browser.click("#keys", "Next page");
        browser.awaitAll("#keys tbody", "k1200", "k1249");
        assertThat(browser.text("#keys")).doesNotContain("k1199", "Next page");
        browser.click("#keys", "Previous page");
        browser.awaitAll("#keys tbody", "k1100");
        browser.click("#keys-path", "many/");
        browser.awaitAll("#keys tbody", "last");
    }

    /** Each byte of these names takes three in a URL, and a later page needs two names. */
    @Test
    void theLongestKeysAreListedAndEdited() {
        String folder = "longest/" + "名".repeat(600) + "/";
        String start = "字".repeat(78);
        IntStream.rangeClosed(10_000, 10_100)
                .mapToObj(i -> values.putAsync(folder + start + i, new byte[] {'a'}))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat((folder + start + 10_100).getBytes(StandardCharsets.UTF_8)).hasSize(2_048);
        browser.fill("#keys-prefix", folder);
        browser.awaitAll("#keys-path", "名".repeat(50) + "…" + "名".repeat(49) + "/");
        browser.click("#keys", "Next page");
        browser.click("#keys tbody", start + 10_100);
        edit("b");
        browser.click("#key", "Save");
        browser.awaitAll("#key-diff", "+ b");
        browser.reload();
        browser.awaitAll("#key", folder + start + 10_100, "+ b");
        browser.awaitAll("#keys", "Page 2.");
    }

    @Test
    void earlierRevisionsHaveADiffAndCanBeRestored() {
        String padding = "# comment\n".repeat(50);
        long first = values.put("history/app", padding + "pool: 1\nhost: a\nport: 1");
        long second = values.put("history/app", padding + "pool: 2\nhost: a\n<b>tls</b>\nport: 1");
        for (int i = 0; i < 5; i++) {
            values.put("history/app", "later " + i);
        }
        open("history/", "app");
        assertThat(browser.text("#key-diff")).isEqualTo("- later 3\n+ later 4");

        browser.click("#key", "Older revisions");
        browser.click("#key tbody", Long.toString(second));
        browser.awaitAll("#key-diff-title", "from revision " + first + " to " + second);
        assertThat(browser.text("#key-diff").lines().skip(4))
                .containsExactly("- pool: 1", "+ pool: 2", "  host: a", "+ <b>tls</b>", "  port: 1");
        assertThat(browser.text("#key")).contains("unchanged lines: 47").doesNotContain("Older revisions");

        browser.click("#key", "Restore…");
        browser.click("#key", "Save");
        browser.awaitAll("#key-diff", "- later 4");
        assertThat(stored("history/app").text()).isEqualTo(padding + "pool: 2\nhost: a\n<b>tls</b>\nport: 1");
    }

    @Test
    void anEditDoesNotOverwriteAChangeThatCameMeanwhile() {
        values.put("race/key", "first");
        open("race/", "key");
        edit("mine");
        values.put("race/key", "first\nsecond");
        long theirs = values.put("race/key", "first\nsecond\nthird");
        browser.doubleClick(
                "#key-save", () -> browser.awaitAll("#key-problem", "Nothing was saved", "Revision " + theirs));
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "Nothing was saved");
        browser.awaitAll("#key-diff", "+ second", "+ third");
        assertThat(stored("race/key").revision()).isEqualTo(theirs);

        browser.click("#key", "Overwrite revision " + theirs);
        browser.awaitText("#key-value", "mine"::equals);
    }

    @ParameterizedTest
    @CsvSource({
        "permanent, session, belongs to the session",
        "permanent, ttl, has a TTL",
        "ttl, session, belongs to the session",
        "ttl, longer, has a TTL",
        "ttl, permanent, merge the changes into it first."
    })
    void anOverwriteKeepsTheLifetimeThatTheKeyHasNow(String before, String now, String warning) {
        String name = "lifetime/" + before + "-" + now;
        put(name, before);
        open("lifetime/", before + "-" + now);
        edit("mine");
        long theirs = put(name, now);
        KeyValue replaced = stored(name);
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", warning);
        browser.click("#key", "Overwrite revision " + theirs);
        browser.awaitAll("#key-status", "The value is stored");

        KeyValue mine = stored(name);
        assertThat(mine.text()).isEqualTo("mine");
        assertThat(mine.session()).isEqualTo(replaced.session());
        Duration left = replaced.remaining().orElse(Duration.ZERO);
        assertThat(mine.remaining().isPresent()).isEqualTo(replaced.remaining().isPresent());
        assertThat(mine.remaining().orElse(Duration.ZERO)).isBetween(left.minusHours(1), left);
    }

    private static long put(String name, String lifetime) {
        return switch (lifetime) {
            case "ttl" -> values.put(name, lifetime, Lifetime.of(Duration.ofDays(1)));
            case "longer" -> values.put(name, lifetime, Lifetime.of(Duration.ofDays(9)));
            case "session" -> values.put(name, lifetime, Lifetime.session());
            default -> values.put(name, lifetime);
        };
    }

    @Test
    void anOverwriteIsOfferedOnlyWhileItsRevisionIsShown() {
        long first = values.put("unseen/key", "first");
        open("unseen/", "key");
        edit("mine");
        browser.run("const real = fetch; const released = new Promise(resolve => window.release = resolve);"
                + " window.fetch = (url, options) => url.pathname === '/v1/keys'"
                + " ? released.then(() => real(url, options)) : real(url, options); keyPanel.refresh()");
        long theirs = values.put("unseen/key", "theirs");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "You can overwrite revision " + theirs + " once it is shown");
        assertThat(browser.text("#key")).doesNotContain("Overwrite", "theirs");

        browser.run("release()");
        browser.awaitAll("#key", "Overwrite revision " + theirs, "+ theirs");
        browser.click("#key tbody", Long.toString(first));
        browser.awaitText("#key-value", "first"::equals);
        assertThat(browser.text("#key")).doesNotContain("Overwrite");
        browser.click("#key tbody", Long.toString(theirs));
        browser.click("#key", "Overwrite revision " + theirs);
        browser.awaitText("#key-value", "mine"::equals);
    }

    @Test
    void theResultOfASaveGoesWhenAnEarlierRevisionIsChosen() {
        long first = values.put("result/key", "first");
        open("result/", "key");
        edit("second");
        browser.click("#key", "Save");
        browser.awaitAll("#key-status", "The value is stored");
        browser.click("#key tbody", Long.toString(first));
        browser.awaitAll("#key-summary", "Earlier revision " + first);
        assertThat(browser.text("#key")).doesNotContain("stored");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConflictSaysHowManyChangesThereAreBesideItsOverride(boolean isOneLine) {
        UnaryOperator<String> shape = text -> isOneLine ? text.replace('\n', ' ') : text;
        values.put("counted/" + isOneLine, shape.apply(numberedLines(200, i -> "line " + i)));
        browser.resize(1280, 657);
        try {
            open("counted/", String.valueOf(isOneLine));
            edit("mine");
            values.put(
                    "counted/" + isOneLine,
                    shape.apply(numberedLines(200, i -> (i == 20 || i == 180 ? "changed " : "line ") + i)));
            browser.click("#key", "Save");
            browser.awaitAll("#key-warning", "with 2 changes since you began", "Overwrite");
            browser.awaitAll("#key-diff-title", "2 changes since you began");
            awaitInView("#key-warning", "#key-changes");
        } finally {
            browser.resize(1280, 8_000);
        }
    }

    /** PAD stands for 40,000 characters. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            pool=10 host=a       | pool=20 host=a       | 10    | 20    | 1 change
            PAD a=1 PAD b=2 PAD  | PAD a=7 PAD b=8 PAD  | 1,2   | 7,8   | 2 changes
            PAD x; PAD PAD       | PAD PAD y; PAD       | 'x; ' | 'y; ' | 2 changes
            PADxPAD              | PADyPAD              | x     | y     | 1 change
            PAD 😀 PAD           | PAD 😁 PAD           | 😀    | 😁    | 1 change
            nothing              | shared               | ''    | ''    | 1 change
            """)
    void aDiffMarksWhatHasChangedWithinALine(String before, String after, String removed, String added, String count) {
        String padding = "0123456789".repeat(4_000);
        values.put("words/key", before.replace("PAD", padding));
        values.put("words/key", after.replace("PAD", padding));
        open("words/", "key");
        assertThat(marks("del")).isEqualTo(removed);
        assertThat(marks("ins")).isEqualTo(added);
        assertThat(browser.text("#key-diff-title")).startsWith(count + " from");
        assertThat(browser.text("#key-diff")).hasSizeLessThan(1_500);
    }

    private static Object marks(String side) {
        return browser.run("return [...document.querySelectorAll('" + side + " mark')].map(m => m.textContent).join()");
    }

    private static String numberedLines(int count, IntFunction<String> line) {
        return IntStream.rangeClosed(1, count).mapToObj(line).collect(Collectors.joining("\n"));
    }

    private static List<String> changedLines() {
        return browser.text("#key-diff")
                .lines()
                .filter(line -> line.matches("[-+].*"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_100, 50_000})
    void aConflictInALongValueShowsJustItsChanges(int lines) {
        values.put("long/" + lines, numberedLines(lines, i -> "line " + i));
        open("long/", String.valueOf(lines));
        browser.click("#key", "Edit");
        int late = lines - 9;
        values.put("long/" + lines, numberedLines(lines, i -> (i == 6 || i == late ? "changed " : "line ") + i));
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "Nothing was saved");
        browser.awaitAll("#key-diff-title", "since you began");
        assertThat(changedLines()).containsExactly("- line 6", "+ changed 6", "- line " + late, "+ changed " + late);
    }

    @Test
    void aDiffSaysFirstIfItIsInexactOrIncomplete() {
        values.put("reversed/key", numberedLines(3_000, i -> "line " + i));
        values.put("reversed/key", numberedLines(3_000, i -> "line " + (3_001 - i)));
        open("reversed/", "key");
        assertThat(browser.text("#key-diff").lines().limit(2))
                .satisfiesExactly(
                        line -> assertThat(line).contains("unchanged lines may be shown as replaced"),
                        line -> assertThat(line).contains("Not shown: 4,000 changed lines."));

        browser.click("#key", "Show the rest");
        assertThat(changedLines()).hasSize(6_000).endsWith("+ line 1");
        assertThat(browser.text("#key-changes")).doesNotContain("Not shown", "Show the rest");
    }

    @Test
    void onlyChangedLinesCountForTheLimitOfADiff() {
        values.put("scattered/key", numberedLines(10_000, i -> "line " + i));
        values.put("scattered/key", numberedLines(10_000, i -> (i % 10 == 0 ? "changed " : "line ") + i));
        open("scattered/", "key");
        assertThat(changedLines()).hasSize(2_000);
        assertThat(browser.text("#key-changes")).doesNotContain("Not shown", "Show the rest");
    }

    @ParameterizedTest
    @CsvSource({"1280, 720, 10", "1280, 720, 60", "360, 700, 10", "360, 700, 60"})
    void theChangesOfAConflictOrOfAnEarlierRevisionComeIntoView(int width, int height, int lines) {
        String name = "view/" + width + "-" + lines;
        values.put(name, numberedLines(lines, i -> "first " + i));
        long second = values.put(name, numberedLines(lines, i -> "second " + i));
        browser.resize(width, height);
        try {
            open("view/", width + "-" + lines);
            edit("mine");
            values.put(name, numberedLines(lines, i -> "third " + i));
            browser.click("#key", "Save");
            browser.awaitAll("#key-problem", "Nothing was saved");
            browser.awaitAll("#key-diff-title", "since you began");
            awaitInView("#key-warning", "#key-changes");

            browser.run("window.confirm = () => true");
            browser.click("#key", "Cancel");
            browser.run("document.querySelector('#key table').scrollIntoView()");
            browser.click("#key tbody", Long.toString(second));
            browser.awaitText("#key-edit", "Restore…"::equals);
            awaitInView("#key-edit", "#key-changes");
        } finally {
            browser.resize(1280, 8_000);
        }
    }

    /** Each element is on the screen, and not behind the navigation. */
    private static void awaitInView(String... selectors) {
        for (String selector : selectors) {
            Awaitility.await(selector).atMost(JarProcess.PATIENCE).until(() -> browser.isInView(selector));
            assertThat(browser.run("const box = selector => document.querySelector(selector).getBoundingClientRect();"
                            + " return box('" + selector + "').top >= box('#top').bottom"))
                    .as(selector)
                    .isEqualTo(true);
        }
    }

    @Test
    void aMessageGoesWhenItsKeyChangesAgain() {
        values.put("message/key", "first");
        open("message/", "key");
        browser.click("#key", "Delete…");
        browser.click("#key", "Delete this key");
        browser.awaitAll("#key-status", "The key is deleted.");
        values.put("message/key", "second");
        browser.awaitText("#key-value", "second"::equals);
        assertThat(browser.text("#key")).doesNotContain("deleted");

        edit("third");
        browser.click("#key", "Save");
        browser.awaitAll("#key tbody", "third");
        assertThat(browser.text("#key-status")).startsWith("The value is stored");
        values.delete("message/key");
        browser.awaitAll("#key-summary", "The key has no value.");
        assertThat(browser.text("#key")).doesNotContain("stored");

        values.put("message/key", "fourth");
        browser.click("#key", "Delete…");
        values.put("message/key", "fifth");
        browser.click("#key", "Delete this key");
        browser.awaitText("#key-value", "fifth"::equals);
        browser.awaitAll("#key-problem", "Nothing was deleted");
        values.put("message/key", "sixth");
        browser.awaitText("#key-value", "sixth"::equals);
        assertThat(browser.text("#key")).doesNotContain("Nothing was deleted");
    }

    @Test
    void aConflictAndItsOverrideGoWhenTheKeyChangesAgain() {
        values.put("recreated/key", "first");
        open("recreated/", "key");
        edit("mine");
        values.delete("recreated/key");
        browser.click("#key", "Save");
        browser.awaitAll("#key-warning", "the key was deleted meanwhile", "Create it again");
        long revision = values.put("recreated/key", "theirs");
        browser.awaitAll("#key-problem", "The key has changed again: revision " + revision + " is shown below");
        assertThat(browser.text("#key")).doesNotContain("deleted", "Create it again", "Overwrite");

        browser.click("#key", "Save");
        browser.click("#key", "Overwrite revision " + revision);
        browser.awaitText("#key-value", "mine"::equals);
    }

    @ParameterizedTest
    @CsvSource({"saga/, sagas", "partition/, partition groups"})
    void aNewKeyAmongBalsasOwnRecordsNeedsConsent(String prefix, String owner) {
        browser.click("#keys", "New key");
        browser.fill("#key-new-name", prefix + "mine");
        browser.fill("#key-text", "x");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "Nothing was saved: Balsa keeps its records of " + owner);
        assertThat(values.get(prefix + "mine")).isEmpty();
        browser.click("#key", "Create it under " + prefix);
        browser.awaitAll("#key-summary", ", 1 byte.");
        assertThat(stored(prefix + "mine").text()).isEqualTo("x");
        values.delete(prefix + "mine");
    }

    /** Compares all pairs of texts of up to five lines from three letters with the textbook's recursion. */
    @Test
    void aDiffHasBothTextsAndAsFewChangesAsPossible() {
        assertThat(
                        browser.run(
                                """
                        const texts = [''];
                        for (const text of texts) if (text.length < 5) texts.push(text + 'a', text + 'b', text + 'c');
                        const common = (a, b) => !a || !b ? 0 : a[0] === b[0] ? 1 + common(a.slice(1), b.slice(1))
                          : Math.max(common(a.slice(1), b), common(a, b.slice(1)));
                        return texts.flatMap(a => texts.filter(b => {
                          const {lines} = diffLines([...a], [...b]);
                          const only = signs => lines.filter(line => signs.includes(line.sign)).map(line => line.text).join('');
                          return only('- ') !== a || only('+ ') !== b || only(' ').length !== common(a, b);
                        }).map(b => `${a} ${b}`)).slice(0, 5);"""))
                .isEqualTo(List.of());
    }

    @Test
    void anEditRightAfterASaveStartsFromTheSavedValue() {
        values.put("again/key", "first", Lifetime.of(Duration.ofDays(1)));
        open("again/", "key");
        edit("second");
        browser.run("const real = fetch; window.fetch = (url, options) =>"
                + " url.pathname === '/v1/keys' ? new Promise(() => {}) : real(url, options)");
        browser.click("#key", "Save");
        browser.click("#key", "Edit");
        assertThat(browser.value("#key-text")).isEqualTo("second");
        browser.fill("#key-text", "third");
        browser.click("#key", "Save");
        browser.awaitText("#key-value", "third"::equals);
        assertThat(stored("again/key").text()).isEqualTo("third");
        assertThat(stored("again/key").remaining()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"slip/, that of a folder", "slip/pre, only the prefix of the list"})
    void aNewKeyWithThePrefilledNameOrWithoutAValueNeedsConsent(String prefix, String question) {
        browser.fill("#keys-prefix", prefix);
        browser.click("#keys", "New key");
        browser.press(Browser.ENTER);
        browser.awaitAll("#key-problem", "Nothing was saved", question);
        browser.click("#key", "Keep this name");
        browser.awaitAll("#key-problem", "Should it be empty?");
        assertThat(values.get(prefix)).isEmpty();
        browser.click("#key", "Store an empty value");
        browser.awaitAll("#key-status", "The value is stored");
        assertThat(stored(prefix).text()).isEmpty();
    }

    @Test
    void aRefusalNamesOnlyItsCause() {
        browser.click("#keys", "New key");
        browser.fill("#key-new-name", "it's " + "x".repeat(2_100));
        browser.fill("#key-text", "value");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "Nothing was saved: ", "bytes");
        assertThat(browser.text("#key-problem")).doesNotContain("compare-and-set", "was refused");
    }

    @Test
    void aYamlErrorIsInViewAndLeadsToItsLine() {
        values.put("quote/a.yaml", "a: 1\n");
        open("quote/", "a.yaml");
        browser.resize(760, 400);
        try {
            browser.click("#key", "Edit");
            for (String rest : List.of("c: 3\nd: 4\n", "c: 3\nd: \"four\"\n")) {
                browser.fill("#key-text", "a: 1\nb: \"open\n" + rest);
                browser.click("#key", "Save");
                browser.awaitAll("#key-problem", "not valid YAML: line 2");
                assertThat(browser.isInView("#key-warning")).isTrue();
                assertThat(browser.run("return document.activeElement.selectionStart"))
                        .isEqualTo("a: 1\n".length());
            }
        } finally {
            browser.resize(1280, 8_000);
        }
    }

    /**
     * The next write reaches the node. The page gets its response when a test calls {@code respond()}, or none on
     * {@code lose()}.
     */
    private static void holdBackTheNextResponse() {
        browser.run(
                """
                const real = fetch;
                window.fetch = (url, options) => {
                  if (!options.method) return real(url, options);
                  window.fetch = real;
                  const sent = real(url, options);
                  return new Promise((resolve, reject) => {
                    window.respond = () => sent.then(resolve);
                    window.lose = () => sent.then(() => reject(new TypeError('lost')));
                  });
                };""");
    }

    @Test
    void aSlowSaveIsShownAndKeepsLaterTyping() {
        values.put("slow/key", "first");
        open("slow/", "key");
        edit("second");
        holdBackTheNextResponse();
        browser.click("#key", "Save");
        browser.awaitAll("#key-status", "Saving");
        browser.fill("#key-text", "third");
        browser.run("respond()");
        browser.awaitAll("#key-status", "The value is stored", "not saved yet");
        assertThat(stored("slow/key").text()).isEqualTo("second");

        browser.click("#key", "Save");
        browser.awaitText("#key-value", "third"::equals);
    }

    @ParameterizedTest
    @ValueSource(strings = {"second", "typed later"})
    void aRetryRecognizesItsOwnWriteWhoseResponseWasLost(String retried) {
        values.put("lost/key", "first");
        open("lost/", "key");
        edit("second");
        holdBackTheNextResponse();
        browser.click("#key", "Save");
        browser.run("lose()");
        browser.awaitAll("#key-problem", "may or may not");
        browser.fill("#key-text", retried);
        browser.click("#key", "Save");
        browser.awaitAll("#key-status", "The value is stored");
        assertThat(stored("lost/key").text()).isEqualTo(retried);
    }

    @Test
    void aNameWithATrailingSpaceNeedsConsentAndIsStillChecked() {
        browser.click("#keys", "New key");
        browser.fill("#key-new-name", "space/a.yaml ");
        browser.fill("#key-text", "a: [");
        browser.click("#key", "Save");
        browser.click("#key", "Keep the white space");
        browser.awaitAll("#key-problem", "not valid YAML");
        assertThat(values.get("space/a.yaml ")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ttl, ttl", "permanent, ttl", "permanent, session"})
    void aKeyThatHasExpiredBecomesPermanentOnlyWithConsent(String before, String last) {
        put("expired/key", before);
        open("expired/", "key");
        edit("mine");
        long revision = put("expired/key", last);
        browser.awaitAll("#key-summary", "Revision " + revision);
        values.delete("expired/key");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "has expired", "it will never expire");
        browser.click("#key", "Create a permanent key");
        browser.awaitAll("#key-status", "The value is stored");
        assertThat(stored("expired/key").remaining()).isEmpty();
    }

    @Test
    void closingThePanelDiscardsUnsavedTextOnlyIfTheUserAgrees() {
        values.put("draft/key", "first");
        open("draft/", "key");
        edit("unsaved");
        browser.run("window.confirm = () => false");
        browser.click("#key", "Cancel");
        assertThat(browser.run("return document.querySelector('#key-text').value"))
                .isEqualTo("unsaved");
        for (boolean agrees : new boolean[] {false, true}) {
            browser.run("window.confirm = () => " + agrees);
            browser.click("#key", "Close");
            assertThat(browser.run("return document.querySelector('#key').hidden"))
                    .isEqualTo(agrees);
        }
    }

    @Test
    void createsAndDeletesAKeyOnlyIfNobodyWasFaster() {
        values.put("new/taken", "theirs");
        browser.click("#keys", "New key");
        browser.fill("#key-new-name", "new/taken");
        browser.fill("#key-text", "mine");
        browser.click("#key", "Save");
        browser.awaitAll("#key-problem", "already exists");
        browser.fill("#key-new-name", "new/a&b +é");
        browser.click("#key", "Save");

        browser.click("#key", "Delete…");
        browser.awaitAll("#key-problem", "Its history goes too");
        assertThat(stored("new/a&b +é").text()).isEqualTo("mine");
        values.put("new/a&b +é", "changed");
        browser.click("#key", "Delete this key");
        browser.awaitAll("#key-problem", "Nothing was deleted");
        browser.awaitText("#key-value", "changed"::equals);
        browser.click("#key", "Delete…");
        browser.click("#key", "Delete this key");
        browser.awaitAll("#key-summary", "The key has no value.");
        assertThat(values.get("new/a&b +é")).isEmpty();
        assertThat(stored("new/taken").text()).isEqualTo("theirs");
    }

    @Test
    void anEditKeepsLineEndingsAndTheTtl() {
        values.put("kept/key", "a\r\nb\r\n", Lifetime.of(Duration.ofDays(100)));
        open("kept/", "key");
        edit("a\nc\n");
        browser.click("#key", "Save");
        browser.awaitAll("#key-diff", "+ c");
        assertThat(stored("kept/key").text()).isEqualTo("a\r\nc\r\n");
        assertThat(stored("kept/key").remaining().orElseThrow()).isBetween(Duration.ofDays(99), Duration.ofDays(100));
    }

    @Test
    void whatAnEditWouldCorruptIsReadOnly() {
        values.put("fixed/mixed", "a\r\nb\n");
        values.put("fixed/owned", "a", Lifetime.session());
        for (Map.Entry<String, String> key :
                Map.of("mixed", "mixed line endings", "owned", "session").entrySet()) {
            open("fixed/", key.getKey());
            browser.awaitAll("#key-summary", key.getValue());
            assertThat(browser.text("#key")).doesNotContain("Edit");
        }
    }

    @Test
    void aBinaryValueIsShownInHexadecimalAndDownloadedWhole() {
        // Its start is valid text.
        byte[] value = Arrays.copyOf("x".repeat(300).getBytes(StandardCharsets.UTF_8), 10_000);
        value[301] = (byte) 0xff;
        values.put("binary/blob.bin", value);
        open("binary/", "blob.bin");
        assertThat(browser.text("#key-value")).startsWith("0000  78 78").contains("78 00 ff 00", "other 5,904 bytes");
        assertThat(browser.text("#key")).doesNotContain("Edit");

        browser.command(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
        browser.click("#key", "Download");
        Awaitility.await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(directory.resolve("blob.bin"))
                .hasBinaryContent(value));
    }

    @Test
    void theLargestValueIsShownWholeAndEditedAlsoWhenItsHistoryIsGone() {
        int lines = (int) StateLimit.VALUE_BYTES.value() / 64;
        String largest = IntStream.range(0, lines)
                .mapToObj(i -> (i + " " + "word ".repeat(13)).substring(0, 63) + "\n")
                .collect(Collectors.joining());
        for (long bytes = 0; bytes <= 2 * StateLimit.KEY_CHANGE_BYTES.value(); bytes += largest.length()) {
            values.put(bytes <= largest.length() ? "large/key" : "large/other", largest);
        }
        open("large/", "key");
        browser.awaitAll("#key .note", "no longer has earlier revisions");
        assertThat(browser.run("return document.querySelector('#key-value').textContent.length"))
                .isEqualTo(largest.length());

        browser.click("#key", "Edit");
        browser.run("document.querySelector('#key-text').setRangeText('!', 0, 1)");
        browser.click("#key", "Save");
        browser.awaitAll("#key-diff", "- 0 word", "+ ! word");
        assertThat(stored("large/key").text().equals("!" + largest.substring(1)))
                .isTrue();
    }

    @Test
    void aPageOfAnotherSiteCausesNoWrite() throws IOException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        other.start();
        try {
            // A POST without a body needs no preflight, and adds 1 if the console sends it.
            String add = "fetch('" + console() + "v1/counter?name=forged', {method: 'POST', mode: 'no-cors'})";
            String put = "fetch('" + console() + "v1/key?name=forged', {method: 'PUT', body: '{\"value\":\"x\"}',"
                    + " headers: {'Content-Type': 'application/json'}})";
            browser.run("return " + add + ".then(() => true)");
            browser.visit("http://127.0.0.1:" + other.getAddress().getPort() + "/");
            browser.run("return Promise.allSettled([" + add + ", " + put + "]).then(() => true)");
            browser.run("const form = document.body.appendChild(document.createElement('form')); form.method = 'post';"
                    + " form.action = '" + console() + "v1/counter?name=forged'; form.submit()");
            Awaitility.await().atMost(JarProcess.PATIENCE).ignoreExceptions().untilAsserted(() -> assertThat(
                            browser.text("body"))
                    .contains("from_browser"));

            assertThat(session.counters().get("forged").value()).isEqualTo(1);
            assertThat(values.get("forged")).isEmpty();
            // Those of the other page.
            browser.messages();
        } finally {
            other.stop(0);
        }
    }
}
