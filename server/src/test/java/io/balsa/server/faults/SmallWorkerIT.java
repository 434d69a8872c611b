package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state outgrows the heap of a worker's process. */
@Tag("processes")
@Tag("full")
class SmallWorkerIT {
    private static final String TOO_SMALL = "but the voters accept";

    private final int voterPort = LocalPorts.free();
    private final int workerPort = LocalPorts.free();
    private final int clientPort = LocalPorts.free();

    @TempDir
    private Path directory;

    @Test
    void itIsReportedBeforeAndAfterItHaltsAndTheNamedRemedyWorks() throws IOException {
        try (JarProcess voter = serve("n1", 512)) {
            try (JarProcess worker = serve("w1", 64)) {
                await().atMost(JarProcess.PATIENCE)
                        .until(() ->
                                worker.err().contains(TOO_SMALL) && voter.err().contains(TOO_SMALL));
                String value = "x".repeat(400_000);
                for (int key = 0; key < 200; key++) {
                    run("kv", "put", "key" + key, value, "--timeout", "1m").succeeded();
                }
                assertHalts(worker);
            }
            try (JarProcess again = serve("w1", 64)) {
                assertHalts(again);
            }
            await().untilAsserted(
                            () -> assertThat(run("health").succeeded()).contains("node w1 does not answer", TOO_SMALL));
            try (JarProcess larger = serve("w1", 512)) {
                larger.awaitLine(line -> line.startsWith("ready:"));
                await().untilAsserted(() ->
                        assertThat(run("health").succeeded()).doesNotContain("does not answer", TOO_SMALL));
            }
        }
    }

    private static void assertHalts(JarProcess worker) {
        Cli.Result end = worker.awaitEnd();
        assertThat(end.err()).containsPattern("balsa: .* halted: its heap is full.*-Xmx");
        assertThat(end.exitCode()).isEqualTo(ExitCode.NODE_HALTED.code());
    }

    private Cli.Result run(String... arguments) {
        return Cli.runAt("127.0.0.1:" + clientPort, arguments);
    }

    private JarProcess serve(String id, int heapMebibytes) throws IOException {
        Path file = Files.writeString(
                directory.resolve(id + ".yaml"),
                String.format(
                        Locale.ROOT,
                        """
                cluster: {id: test}
                node: {id: %s, data_directory: '%s', client_port: %s}
                nodes:
                  - {id: n1, address: 127.0.0.1, port: %s}
                  - {id: w1, address: 127.0.0.1, port: %s, role: worker}
                """,
                        id,
                        directory.resolve(id),
                        id.equals("n1") ? clientPort : LocalPorts.free(),
                        voterPort,
                        workerPort));
        return JarProcess.startJava(
                directory,
                List.of(
                        "-Xmx" + heapMebibytes + "m",
                        "-XX:-UseSerialGC",
                        "-XX:+UseG1GC",
                        "-jar",
                        JarProcess.jar().toString(),
                        "serve",
                        "--config",
                        file.toString()));
    }
}
