package io.balsa.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of a process. */
class AuditIT {
    @TempDir
    private Path directory;

    @Test
    void aChangeIsInTheLogWithoutItsValue() throws IOException {
        Path log = directory.resolve("audit.log");
        JarCluster cluster = JarCluster.of(directory, 1);
        try (JarProcess node = JarProcess.start(directory, serve(cluster, log))) {
            node.awaitLine(line -> line.startsWith("ready:"));
            cluster.cli("kv", "put", "city", "secret").succeeded();
            assertThat(cluster.cli("kv", "get", "city").out()).isEqualTo("secret\n");
            node.terminate();
        }
        assertThat(log).content().doesNotContain("secret");
        List<Map<String, Object>> lines =
                Files.readAllLines(log).stream().map(Cli::parseJson).toList();
        assertThat(lines).singleElement().satisfies(line -> assertThat(line)
                .containsEntry("operation", "kv put")
                .containsEntry("name", "city")
                .containsEntry("host", "127.0.0.1")
                .containsEntry("result", "done"));
    }

    @Test
    void aNodeDoesNotStartWithoutItsAuditLog() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");
        try (JarProcess node =
                JarProcess.start(directory, serve(JarCluster.of(directory, 1), file.resolve("audit.log")))) {
            Cli.Result result = node.awaitEnd();
            assertThat(result.exitCode()).isEqualTo(ExitCode.CONFIGURATION.code());
            assertThat(result.err()).startsWith("balsa: audit.file: can't write this file: ");
        }
    }

    private static List<String> serve(JarCluster cluster, Path log) throws IOException {
        Path file = cluster.configure("n1");
        Files.writeString(file, Files.readString(file) + "audit: {file: '" + log + "'}\n");
        return List.of("serve", "--config", file.toString());
    }
}
