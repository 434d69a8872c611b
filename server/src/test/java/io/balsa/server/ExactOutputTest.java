package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.statemachine.session.StateClient;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file or a pipe gets exact results, or the command fails. {@link PipesIT} has real pipes. */
@Timeout(180)
class ExactOutputTest {
    private static final byte[] ALL_BYTES = new byte[256];
    private static final String LONG = "long ".repeat(200) + "end  ";

    private static ServedNode node;

    private record Result(int exitCode, byte[] out, String err) {
        String text() {
            return new String(out, StandardCharsets.UTF_8);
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
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(
                line.startsWith("txn") ? 1 : 2,
                List.of("--timeout=1m", "--cluster=" + node.node().clientAddress()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        int exitCode = Balsa.run(
                new StandardOutput(out, () -> isTerminal, action -> {}),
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
    void aBinaryValueIsNotWrittenAsText() {
        Result result = run("kv get binary", false);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILURE.code());
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("--raw");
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
    @ValueSource(strings = {"kv list binary", "kv list lines", "kv list name --keys-only", "txn then get binary"})
    void escapesAndPlaceholdersAreAFailureOutsideATerminal(String line) {
        Result piped = run(line, false);
        assertThat(piped.exitCode()).isEqualTo(ExitCode.FAILURE.code());
        assertThat(piped.err()).contains("not exact", "--output json");
        assertThat(run(line, true).exitCode()).isZero();
        assertThat(run(line.replaceFirst("^txn|^kv list", "$0 --output=json"), false)
                        .exitCode())
                .isZero();
    }

    @Test
    void aWatchPrintsWholeValuesAndFailsAtOneThatIsNotExact() {
        Result result = run("kv watch --prefix l", false);
        assertThat(result.text()).contains(LONG);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILURE.code());
    }
}
