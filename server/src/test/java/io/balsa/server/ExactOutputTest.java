package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.JarProcess;
import io.balsa.server.terminal.StandardOutput;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file or a pipe gets whole values, and no value makes a command fail. {@link PipesIT} has real pipes. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ExactOutputTest {
    private static final byte[] ALL_BYTES = new byte[256];
    private static final String LONG = "long ".repeat(200) + "end  ";

    private static ServedNode node;

    private record Result(int exitCode, byte[] out, String err) {
        String text() {
            return new String(out, StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
        }
    }

    @BeforeAll
    static void startTheNode(@TempDir Path directory) {
        for (int i = 0; i < ALL_BYTES.length; i++) {
            ALL_BYTES[i] = (byte) i;
        }
        node = ServedNode.alone(directory);
        try (StateClient client = StateClient.connect(node.node().clientAddress())) {
            client.keyValues().put("binary", ALL_BYTES);
            client.keyValues().put("long", LONG);
            client.keyValues().put("lines", "one\ntwo");
            client.keyValues().put("name\nforged", "x");
        }
    }

    @AfterAll
    static void stopTheNode() {
        node.close();
    }

    private static Result run(String line, boolean isTerminal) {
        return run(line, isTerminal, new ByteArrayOutputStream(), action -> {});
    }

    private static Result run(
            String line, boolean isTerminal, ByteArrayOutputStream out, Consumer<Runnable> whenReaderExits) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(
                line.startsWith("txn") ? 1 : 2,
                List.of("--timeout=1m", "--cluster=" + node.node().clientAddress()));
        StringWriter err = new StringWriter();
        int exitCode = Balsa.run(
                new StandardOutput(out, () -> isTerminal, whenReaderExits),
                new PrintWriter(err, true),
                words.toArray(String[]::new));
        return new Result(exitCode, out.toByteArray(), err.toString());
    }

    @Test
    void rawPrintsAValueByteForByte() {
        assertThat(run("kv get binary --raw", false).out()).isEqualTo(ALL_BYTES);
        assertThat(run("kv get lines --raw", false).text()).isEqualTo("one\ntwo");
        assertThat(run("kv get lines", false).text()).isEqualTo("one\ntwo\n");
        assertThat(run("kv get lines --raw --output json", false).exitCode()).isEqualTo(ExitCode.USAGE.code());
    }

    @Test
    void aBinaryValueIsWrittenByteForByte() {
        Result result = run("kv get binary", false);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).isEqualTo(ALL_BYTES);
        assertThat(run("kv get binary", true).err()).contains("--raw");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv list long", "txn then get long"})
    void onlyATerminalGetsShortenedValues(String line) {
        Result piped = run(line, false);
        assertThat(piped.exitCode()).as(piped.err()).isZero();
        assertThat(piped.text()).endsWith(LONG + "\n");
        assertThat(run(line, true).text()).endsWith("…\n");
    }

    @ParameterizedTest
    @CsvSource({
        "kv list binary, (not text)",
        "kv list lines, one\\ntwo",
        "kv list name --keys-only, name\\nforged",
        "txn then get binary, (not text)"
    })
    void aPipeGetsEscapesAndPlaceholdersWithoutAFailure(String line, String shown) {
        Result piped = run(line, false);
        assertThat(piped.exitCode()).as(piped.err()).isZero();
        assertThat(piped.text()).endsWith(shown + "\n");
        assertThat(piped.err().contains("--output json")).isEqualTo(shown.contains("\\"));
    }

    @Test
    void aWatchPrintsWholeValuesAndContinuesAfterAnEscape() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<Runnable> readerExits = new CompletableFuture<>();
        CompletableFuture<Result> watch = CompletableFuture.supplyAsync(
                () -> run("kv watch --prefix l", false, out, readerExits::complete), task -> new Thread(task).start());
        try {
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> out.toString(StandardCharsets.UTF_8).contains(LONG));
            node.run("kv", "put", "later", "line\n", "--timeout=1m").succeeded();
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> watch.isDone()
                            || out.toString(StandardCharsets.UTF_8).contains("line\\n"));
        } finally {
            readerExits.join().run();
        }
        assertThat(watch.join().exitCode()).isZero();
        assertThat(watch.join().text()).contains("one\\ntwo", "line\\n");
    }

    @ParameterizedTest
    @CsvSource({"--output=text, present  long", "--output=json, '\"key\":\"long\",\"exists\":true,\"revision\"'"})
    void aWatchOfKeysOnlyPrintsNoValues(String format, String expected) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<Runnable> readerExits = new CompletableFuture<>();
        CompletableFuture<Result> watch = CompletableFuture.supplyAsync(
                () -> run("kv watch --prefix l --keys-only " + format, false, out, readerExits::complete),
                task -> new Thread(task).start());
        try {
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> watch.isDone()
                            || out.toString(StandardCharsets.UTF_8).contains("long"));
        } finally {
            readerExits.join().run();
        }
        assertThat(watch.join().text()).contains(expected).doesNotContain(LONG).doesNotContainIgnoringCase("value");
    }
}
