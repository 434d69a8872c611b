package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands in a shell's pipeline. */
@Tag("full")
class PipesIT {
    @TempDir
    private Path directory;

    @Test
    void aWatchExitsWithItsReaderAlthoughNothingChanges() {
        try (ServedNode node = ServedNode.alone(directory)) {
            node.run("kv", "put", "key", "value").succeeded();
            for (String watch : List.of("kv watch key", "service watch")) {
                Cli.Result result =
                        run(node, "{ \"$@\"; echo \"code $?\" >&2; } | head -n 1", watch + " --output=json");
                assertThat(result.out()).startsWith("{\"event\":\"list\"");
                assertThat(result.err()).isEqualTo("code 141\n");
            }
        }
    }

    @Test
    void aBinaryValueReachesAPipeExactly() {
        try (ServedNode node = ServedNode.alone(directory)) {
            String script = "printf '\\377\\000\\n' | \"$@\" put key - >&2; \"$@\" get key | od -An -tx1 | tr -d ' ';"
                    + " \"$@\" get key --raw | od -An -tx1 | tr -d ' '";
            assertThat(run(node, script, "kv").out().lines()).containsExactly("ff000a", "ff000a");
        }
    }

    @Test
    void discardedOutputNeedNotBeExact() {
        try (ServedNode node = ServedNode.alone(directory)) {
            String script = "printf '\\377' | \"$@\" kv put key - >&2; \"$@\" kv get key >/dev/null; echo \"code $?\";"
                    + " \"$@\" txn then get key >/dev/null; echo \"code $?\"";
            assertThat(run(node, script, "").out().lines()).containsExactly("code 0", "code 0");
        }
    }

    private Cli.Result run(ServedNode node, String script, String command) {
        try (JarProcess process = JarProcess.start(
                directory,
                Map.of("BALSA_CLUSTER", node.node().clientAddress()),
                List.of("sh", "-c", script, "sh"),
                command.isEmpty() ? List.of() : List.of(command.split(" ")))) {
            return process.awaitEnd();
        }
    }
}
