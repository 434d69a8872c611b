package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The processes have 256 MiB of heap, as on a host with 1 GiB. */
@Tag("full")
class LargeInputIT {
    @TempDir
    private Path directory;

    @Test
    void propertiesOfSixtyMebibytesAreImported() throws IOException {
        try (Writer file = Files.newBufferedWriter(directory.resolve("large.properties"))) {
            for (int i = 0; i < 600_000; i++) {
                file.write("shop.item." + i % 500_000 + "=" + "v".repeat(90) + "\n");
            }
        }
        assertThat(run("\"$@\" kv import large.properties --dry-run | tail -n 1")
                        .out())
                .isEqualTo("would write 500000 keys\n");
    }

    @Test
    void endlessInputIsRejected() {
        for (String command : List.of("kv import --dry-run", "kv put key -", "txn -")) {
            Cli.Result result = run("exec \"$@\" " + command + " </dev/zero");
            assertThat(result.err()).as(command).contains("has more than").hasLineCount(1);
            assertThat(result.exitCode()).isNotZero();
        }
    }

    private Cli.Result run(String script) {
        try (JarProcess process = JarProcess.start(directory, Map.of(), List.of("sh", "-c", script, "sh"), List.of())) {
            return process.awaitEnd();
        }
    }
}
