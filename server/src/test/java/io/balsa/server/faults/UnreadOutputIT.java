package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that print into a full pipe, as when a log collector is down. */
@Tag("processes")
class UnreadOutputIT {
    private final List<AutoCloseable> open = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private Process start(Path output, String... command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectOutput(output.toFile()).start();
        open.add(process::destroyForcibly);
        return process;
    }

    private JarProcess startUnread(Path pipe, String... arguments) {
        List<String> shell = List.of("sh", "-c", "exec \"$@\" >\"$0\" 2>&1", pipe.toString());
        JarProcess process = JarProcess.start(directory, Map.of("BALSA_LOG_LEVEL", "debug"), shell, List.of(arguments));
        open.add(process);
        return process;
    }

    private static void put(JarCluster cluster) {
        Cli.Result result = Cli.run(
                "kv",
                "put",
                "tea",
                "3",
                "--cluster",
                cluster.addresses(),
                "--timeout",
                JarProcess.PATIENCE.toSeconds() + "s");
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    @Test
    void theyServeStopAndPrintTheirLinesOnceTheyAreRead() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        open.add(new RandomAccessFile(pipe.toFile(), "rw"));
        Process filler = start(pipe, "yes", "");
        JarCluster cluster = JarCluster.of(directory, 3);
        cluster.runAsInstalled();
        List<JarProcess> nodes = cluster.ids().stream()
                .map(id -> startUnread(
                        pipe, "serve", "--config", cluster.configure(id).toString()))
                .toList();
        put(cluster);
        for (String id : cluster.ids()) {
            await().ignoreExceptions().untilAsserted(() -> URI.create("http://" + cluster.httpAddress(id) + "/readyz")
                    .toURL()
                    .openStream()
                    .close());
        }

        await().untilAsserted(() -> assertThat(
                        Cli.run("health", "--cluster", cluster.addresses()).out())
                .contains("node n2 can't write its log output"));
        assertThat(nodes.get(0).terminate().exitCode()).isZero();
        put(cluster);

        filler.destroyForcibly().waitFor();
        Path read = directory.resolve("read");
        start(read, "cat", pipe.toString());
        await().untilAsserted(() -> assertThat(read).content().contains("ready: node n2", "ready: node n3"));
        assertThat(nodes.get(1).terminate().exitCode()).isZero();
        await().untilAsserted(() ->
                assertThat(read).content().contains("node n2 has stopped").doesNotContain("node n1 has stopped"));
    }
}
