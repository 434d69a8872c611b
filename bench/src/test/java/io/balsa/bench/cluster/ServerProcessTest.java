package io.balsa.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads a process's session from /proc")
class ServerProcessTest {
    @TempDir
    private Path directory;

    @Test
    void aProcessLeadsItsOwnSessionAndIsStillKilled() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/setsid")), "needs setsid");
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        List<String> command = List.of("sh", "-c", "echo $$ > \"$0\"; exec tail -f /dev/null", pipe.toString());
        ProcessHandle process;

        try (ServerProcess server = ServerProcess.startInOwnSession(command, directory.resolve("log"))) {
            long pid = Long.parseLong(Files.readString(pipe).strip());
            process = ProcessHandle.of(pid).orElseThrow();

            assertThat(server.processes()).containsExactly(process);
            assertThat(sessionOf(pid)).isEqualTo(pid);
        }

        assertThat(process.isAlive()).isFalse();
    }

    private static long sessionOf(long pid) throws IOException {
        return Long.parseLong(
                Files.readString(Path.of("/proc/" + pid + "/stat")).split(" ", -1)[5]);
    }
}
