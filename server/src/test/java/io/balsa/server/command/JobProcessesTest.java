package io.balsa.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.support.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The search in Java and the guard's search find all processes of a job, and no other. */
@EnabledOnOs(OS.LINUX)
class JobProcessesTest {
    private static final String PARENT = "sleep 600 & echo $!; wait";

    private final List<ProcessHandle> started = new ArrayList<>();
    private final String variable = "BALSA_JOB_test" + ProcessHandle.current().pid();

    @AfterEach
    void killTheProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void aJobHasItsOrphansButNoProcessOfAnotherJob() throws IOException {
        JobProcesses job = new JobProcesses(true, Assertions::fail);
        JobProcesses other = new JobProcesses(true, Assertions::fail);
        try {
            List<ProcessHandle> others = start(PARENT, other.environment());
            List<ProcessHandle> own = start("(setsid sleep 600 & echo $!); exec sleep 600", job.environment());
            await().untilAsserted(() -> assertThat(job.find()).containsExactlyInAnyOrderElementsOf(own));
            job.kill();
            assertThat(JobProcesses.running(own)).isEmpty();
            assertThat(others).allMatch(JobProcesses::isRunning);
        } finally {
            job.detach();
            other.detach();
        }
    }

    /** Without {@code /proc}, the guard works as on macOS. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGuardKillsATrackedProcessAndItsDescendants(boolean usesProc) throws IOException {
        if (!usesProc) {
            assumeTrue(Host.succeeds("sh", "-c", "command -v pgrep"), "there is no pgrep");
        }
        JobGuard guard = JobGuard.start(variable + "=1", usesProc);
        List<ProcessHandle> others = start(PARENT, Map.of());
        List<ProcessHandle> own = start(PARENT, Map.of());
        guard.track(List.of(own.get(0)));
        guard.killJob();
        await().until(() -> JobProcesses.running(own).isEmpty());
        assertThat(others).allMatch(JobProcesses::isRunning);
    }

    @Test
    void theGuardSparesAReusedIdAndSimilarVariables() throws IOException, InterruptedException {
        List<ProcessHandle> others = start(
                PARENT,
                Map.of("COPY", variable + "=1", variable, "11", "X" + variable, "1", "L", "\n" + variable + "=1\n"));
        List<ProcessHandle> own = start(PARENT, Map.of(variable, "1"));
        Process guard;
        try (InputStream script = JobGuard.class.getResourceAsStream("job-guard.sh")) {
            guard = new ProcessBuilder("sh", "-c", new String(script.readAllBytes(), StandardCharsets.US_ASCII))
                    .start();
        }
        // An earlier process with this ID started one tick after the boot.
        guard.outputWriter()
                .append(variable + "=1 proc\n" + others.get(0).pid() + ":1\n")
                .close();
        guard.waitFor();
        await().until(() -> JobProcesses.running(own).isEmpty());
        assertThat(others).allMatch(JobProcesses::isRunning);
    }

    /** Returns a shell, and the process whose ID it prints. */
    private List<ProcessHandle> start(String script, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
        builder.environment().putAll(environment);
        Process shell = builder.start();
        long printed = Long.parseLong(shell.inputReader().readLine());
        List<ProcessHandle> both =
                List.of(shell.toHandle(), ProcessHandle.of(printed).orElseThrow());
        started.addAll(both);
        return both;
    }
}
