package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Transcript;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestSeeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands beside other clients, with random values, and with outputs that end. {@link TranscriptsTest} has what an operator types alone. */
@Timeout(120)
class CommandsTest {
    @TempDir
    private static Path directory;

    private static ServedNode node;
    private static Session session;

    @BeforeAll
    static void startANode() {
        node = ServedNode.alone(directory);
        session = node.node().openSession();
    }

    @AfterAll
    static void stopTheNode() {
        session.close();
        node.close();
    }

    @BeforeEach
    void deleteAllKeys() {
        keys().deletePrefix("");
    }

    private static KeyValues keys() {
        return session.keyValues();
    }

    private static String succeed(String... arguments) {
        return node.run(arguments).succeeded();
    }

    @Test
    void locksAreListedAndShownWithHoldersAndWaiters() {
        Duration ttl = Duration.ofMinutes(5);
        try (Session web = node.node().openSession(named("web-1"));
                Session batch = node.node().openSession(named("a-batch-job-whose-name-is-far-too-long-for-a-line"))) {
            LockGrant first =
                    web.locks().acquire(LockRequest.shared("g/rw", ttl)).orElseThrow();
            assertThat(batch.locks().acquire(LockRequest.shared("g/rw", ttl).showing("10.0.0.2:80")))
                    .isPresent();
            CompletableFuture<?> writer =
                    web.locks().acquireAsync(LockRequest.exclusive("g/rw", ttl).waiting(ttl));
            assertThat(web.locks().acquire(LockRequest.permits("g/seats", 2, 3, ttl)))
                    .isPresent();
            CompletableFuture<?> seats = batch.locks()
                    .acquireAsync(LockRequest.permits("g/seats", 2, 3, ttl).waiting(ttl));
            assertThat(batch.locks().acquire(LockRequest.exclusive("g/mutex", ttl)))
                    .isPresent();
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> web.locks().list("g/").stream()
                                    .mapToInt(LockInfo::waiterCount)
                                    .sum()
                            == 2);

            String address = node.node().clientAddress();
            Map<String, String> names = Map.of(
                    "web", Long.toString(web.id()),
                    "token", Long.toString(first.token()),
                    "lease", first.id().toString());
            new Transcript(new BalsaShell(directory, address, node.http()), names)
                    .play(
                            """
                            $ lock list g/
                                NAME*MODE*SESSION*FOR*TOKEN*WAITING*HOLDER
                                g/mutex*exclusive* 0  *a-batch-job*…
                                g/rw*shared*<web>*<token>*1*web-1 and 1 more
                                g/seats*2 of 3*<web>*1*web-1
                            $ lock list nothing
                                NAME  MODE  SESSION  FOR  TOKEN  WAITING  HOLDER
                            $ lock list g/s --output json
                                {"locks":[{"name":"g/seats","held":true,"mode":"permits","capacity":3,"permits":2,*"waiterCount":1,*]}
                            $ lock show g/rw
                                shared by 2
                                held by web-1, session <web>, for *, at most * more
                                  token <token>, lease <lease>
                                held by a-batch-job-whose-name-is-far-too-long-for-a-line, session *, for *, at most * more
                                  token *, lease *
                                  says 10.0.0.2:80
                                web-1, session <web>, waits to hold it alone, for *, at most * more
                            $ lock show g/seats
                                2 of 3 permits taken
                                *
                                a-batch-job-whose-name-is-far-too-long-for-a-line, session *, waits for 2 permits, for *
                            $ lock show g/rw --output json
                                {*"mode":"shared","holderCount":2,*{"client":"a-batch-job*,"data":"10.0.0.2:80"}],"waiters":[{"session":<web>,*]}
                            """);
            assertThat(succeed("lock", "list", "g/").lines()).allMatch(line -> line.length() <= 80);
            writer.cancel(false);
            seats.cancel(false);
        }
    }

    private static SessionOptions named(String clientName) {
        return SessionOptions.builder().clientName(clientName).build();
    }

    @Test
    void statusWithoutALeaderHasItsOwnExitCode() {
        try (CoordinationNode alone = CoordinationNode.builder("a")
                .member("a", "127.0.0.1:" + LocalPorts.free())
                .member("b", "127.0.0.1:" + LocalPorts.free())
                .inMemory()
                .start()) {
            Cli.Result result = Cli.runAt(alone.clientAddress(), "status", "--output", "json");
            assertThat(result.json()).containsEntry("leader", null).containsEntry("silent", List.of("b"));
            assertThat(result.exitCode()).isEqualTo(ExitCode.NO_LEADER.code());
            assertThat(result.err()).startsWith("balsa: there is no leader, according to a; no answer from b;");
        }
    }

    @Test
    void aReadWithoutAnAnswerHadNoEffect() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            Cli.Result result = Cli.runAt(address, "kv", "get", "a", "--timeout", "300ms");
            assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
            assertThat(result.err())
                    .startsWith("balsa: get 'a' was not answered")
                    .contains(address);
        }
    }

    @Test
    void aValueAboveTheLimitIsAUsageError() {
        assertThat(new BalsaShell(directory, node.node().clientAddress(), node.http())
                        .run("kv put large -", "x".repeat(5 << 20)))
                .isEqualTo("balsa: put 'large' was refused: the value has 5242880 bytes, more than the limit of"
                        + " 1048576 bytes; keep large data elsewhere, and store its address\nexit 2");
    }

    // ---- export and import -----------------------------------------------------------------------------------------

    @Test
    @Tag("random")
    void anImportBringsBackExactlyWhatWasExported() throws IOException {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            byte[] value = new byte[random.nextInt(200)];
            random.nextBytes(value);
            String key = " %d\n\"\\ größe 😀 \u2028%c".formatted(i, (char) random.nextInt(0xD800));
            keys().put(key, random.nextBoolean() ? value : key.getBytes(StandardCharsets.UTF_8));
        }
        keys().put("empty", "");
        Map<String, String> before = state();
        String exported = succeed("kv", "export");
        assertThat(exported.lines().count()).as("seed %d", seed).isEqualTo(before.size());
        keys().deletePrefix("");
        Path file = Files.writeString(directory.resolve("keys.jsonl"), exported);
        assertThat(succeed("kv", "import", file.toString())).isEqualTo("wrote " + before.size() + " keys\n");
        assertThat(state()).as("seed %d", seed).isEqualTo(before);
        assertThat(succeed("kv", "export")).as("seed %d", seed).isEqualTo(exported);
    }

    private static Map<String, String> state() {
        return keys().list(KeyRange.of("").withValues()).stream()
                .collect(Collectors.toMap(
                        KeyInfo::key, key -> Base64.getEncoder().encodeToString(key.value())));
    }

    @Test
    void anImportKeepsLifetimesButNoValuesOfSessions() throws IOException {
        keys().put("code", "valid", Lifetime.of(Duration.ofMinutes(5)));
        keys().put("worker", "busy", Lifetime.session());
        Path file = Files.writeString(directory.resolve("keys.jsonl"), succeed("kv", "export"));
        keys().deletePrefix("");
        assertThat(succeed("kv", "import", file.toString())).isEqualTo("wrote 1 key, left out 1 of sessions\n");
        assertThat(keys().get("code").orElseThrow().remaining()).isPresent();
        assertThat(keys().get("worker")).isEmpty();
    }

    @Test
    void manyKeysAreImportedAndExportedInPages() throws IOException {
        Path file = Files.write(
                directory.resolve("keys.jsonl"),
                IntStream.range(0, 5_000)
                        .mapToObj(i -> "{\"key\":\"many/" + i + "\",\"value\":\"v\"}")
                        .toList());
        assertThat(succeed("kv", "import", file.toString())).isEqualTo("wrote 5000 keys\n");
        assertThat(succeed("kv", "count", "many/")).isEqualTo("5000\n");
        assertThat(succeed("kv", "export", "many/").lines()).hasSize(5_000).isSorted();
    }

    @Test
    @Tag("slow")
    void anExportIsCompleteThoughItsReaderOverflowsTheHistory() {
        IntStream.range(0, 6).forEach(i -> keys().put("page/" + i, "v".repeat(1 << 20)));
        StringWriter out = new StringWriter() {
            @Override
            public void write(String text, int from, int length) {
                for (int i = 0; getBuffer().isEmpty() && i < 34; i++) {
                    keys().put("large", new byte[1 << 20]);
                }
                super.write(text, from, length);
            }
        };
        assertThat(run(out, new StringWriter(), "kv", "export", "page/")).isZero();
        assertThat(out.toString().lines().count()).isEqualTo(6);
    }

    @Test
    void aTransactionMayBeSavedByPowerShell() {
        InputStream before = System.in;
        try {
            System.setIn(
                    new ByteArrayInputStream("\ufeff\r\nthen put a größe\r\n\r\n".getBytes(StandardCharsets.UTF_16LE)));
            Cli.run("txn", "--cluster=" + node.node().clientAddress(), "-").succeeded();
        } finally {
            System.setIn(before);
        }
        assertThat(keys().get("a").orElseThrow().text()).isEqualTo("größe");
    }

    @Test
    void anEmptyPipeOverwritesNoValue() {
        String cluster = "--cluster=" + node.node().clientAddress();
        keys().put("a", "kept");
        InputStream before = System.in;
        try {
            System.setIn(InputStream.nullInputStream());
            StringWriter err = new StringWriter();
            assertThat(run(new StringWriter(), err, "kv", "put", "a", "-")).isEqualTo(ExitCode.USAGE.code());
            assertThat(err.toString()).contains("standard input is empty");
        } finally {
            System.setIn(before);
        }
        assertThat(keys().get("a").orElseThrow().text()).isEqualTo("kept");

        Cli.run("kv", "put", cluster, "a", "").succeeded();
        assertThat(keys().get("a").orElseThrow().text()).isEmpty();
    }

    // ---- outputs that end ------------------------------------------------------------------------------------------

    /** Takes some lines, and then fails like a full disk, or like a pipe whose reader has ended. */
    private static final class ShortPipe extends Writer {
        private final StringWriter text = new StringWriter();
        private final int lines;

        ShortPipe(int lines) {
            this.lines = lines;
        }

        @Override
        public void write(char[] characters, int from, int length) throws IOException {
            if (toString().lines().count() == lines) {
                throw new IOException("Broken pipe");
            }
            text.write(characters, from, length);
        }

        @Override
        public String toString() {
            return text.toString();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    private static int run(Writer out, Writer err, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--cluster=" + node.node().clientAddress());
        return Balsa.run(new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
    }

    @Test
    void outputThatCannotBeWrittenIsAFailure() {
        keys().put("e", "value");
        for (String command : List.of("kv get e", "service watch", "lock acquire e --ttl=1m")) {
            StringWriter err = new StringWriter();
            assertThat(run(new ShortPipe(0), err, command.split(" "))).isEqualTo(ExitCode.FAILURE.code());
            assertThat(err)
                    .hasToString("balsa: standard output cannot be written, so a result is not shown"
                            + System.lineSeparator());
        }
        assertThat(succeed("lock", "show", "e")).isEqualTo("free\n");
    }

    private static CompletableFuture<Integer> watch(ShortPipe out, String... arguments) {
        return CompletableFuture.supplyAsync(() -> run(out, new StringWriter(), arguments));
    }

    @Test
    @Tag("case-113")
    void aWatchPrintsAllKeysThenEachChangeAndEndsWithItsPipe() {
        long first = keys().put("shop/tea", "41");
        ShortPipe out = new ShortPipe(5);
        CompletableFuture<Integer> watch = watch(out, "kv", "watch", "--prefix", "shop/", "--previous");
        await().atMost(JarProcess.PATIENCE)
                .until(() -> watch.isDone() || out.toString().contains("present"));
        keys().put("elsewhere", "x");
        long second = keys().put("shop/tea", "40\nand more");
        keys().delete("shop/tea");
        keys().put("shop/coffee", "7");
        await().atMost(JarProcess.PATIENCE)
                .until(() -> watch.isDone() || out.toString().lines().count() == 5);
        keys().put("shop/coffee", "8");
        assertThat(watch.join()).isZero();
        assertThat(out.toString().lines().map(line -> line.replaceAll(" {2,}", "|")))
                .startsWith(
                        "REVISION|CHANGE|KEY|BEFORE|VALUE",
                        first + "|present|shop/tea|41",
                        second + "|written|shop/tea|41|40\\nand more")
                .anyMatch(line -> line.endsWith("|deleted|shop/tea|40\\nand more"))
                .anyMatch(line -> line.endsWith("|written|shop/coffee|7"));
    }

    @Test
    void aWatchGoesOnAfterARevisionInJson() {
        long first = keys().put("a", "1");
        long second = keys().put("a", "2");
        ShortPipe out = new ShortPipe(1);
        CompletableFuture<Integer> watch =
                watch(out, "kv", "watch", "a", "--from", Long.toString(first), "--output", "json");
        await().atMost(JarProcess.PATIENCE)
                .until(() -> watch.isDone() || !out.toString().isEmpty());
        keys().put("a", "3");
        assertThat(watch.join()).isZero();
        assertThat(out.toString())
                .startsWith("{\"event\":\"changes\",\"revision\":")
                .contains(JsonWriter.write("a"), "\"value\":\"2\",\"revision\":" + second, "\"change\":\"written\"");
    }
}
