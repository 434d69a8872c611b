package io.balsa.server.command.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.support.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
            job.kill(all -> all);
            assertThat(JobProcesses.running(own)).isEmpty();
            assertThat(others).allMatch(JobProcesses::isRunning);
        } finally {
            job.detach();
            other.detach();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowedProcessStaysInTheJobWithoutItsParentAndItsVariable(boolean usesProc) throws IOException {
        assumeTrue(usesProc || Host.succeeds("sh", "-c", "command -v ps"), "there is no ps");
        JobProcesses job = new JobProcesses(usesProc, Assertions::fail);
        try {
            List<ProcessHandle> own = start(PARENT, Map.of());
            job.setCommand(own.get(0));
            job.follow();
            own.get(0).destroyForcibly();
            await().until(() -> !own.get(0).isAlive());
            assertThat(job.find()).containsExactly(own.get(1));
        } finally {
            job.detach();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGuardKillsTheJobAtItsDeadline(boolean usesProc) throws IOException {
        assumeTrue(usesProc || Host.succeeds("sh", "-c", "command -v pgrep"), "there is no pgrep");
        JobGuard guard = JobGuard.start(variable + "=1", usesProc);
        try {
            List<ProcessHandle> own = start(PARENT, Map.of());
            track(guard, own.get(0));
            assertThat(guard.hasExpired()).isFalse();
            guard.extendDeadline(() -> Duration.ofMillis(50));
            await().until(() -> JobProcesses.running(own).isEmpty());
            assertThat(guard.hasExpired()).isTrue();
        } finally {
            guard.dismiss();
        }
    }

    /** On macOS and on Red Hat's systems, {@code /bin/sh} is Bash in its POSIX mode. */
    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash --posix"})
    void aGuardKeepsOneTimerAndLeavesNoneWhenItIsDismissed(String shell) throws IOException, InterruptedException {
        Host.requireCommand("bash");
        List<ProcessHandle> own = start(PARENT, Map.of(variable, "1"));
        Process guard = startScript(shell);
        List<ProcessHandle> timers = new ArrayList<>();
        guard.outputWriter().append(variable + "=1 proc\n");
        for (String seconds : List.of("600", "601")) {
            guard.outputWriter().append("deadline " + seconds + "\n").flush();
            await().until(() -> guard.descendants()
                    .anyMatch(each -> each.info().commandLine().orElse("").endsWith("sleep " + seconds)));
            assertThat(timers).noneMatch(ProcessHandle::isAlive);
            guard.descendants().forEach(timers::add);
            started.addAll(timers);
        }
        guard.outputWriter().append("dismiss\n").close();
        guard.waitFor();
        assertThat(timers).noneMatch(ProcessHandle::isAlive);
        assertThat(own).allMatch(JobProcesses::isRunning);
    }

    /** Bash in its POSIX mode delays the traps of some signals until its input ends. */
    @Test
    void theDeadlineInterruptsBashWhileItReads() throws IOException {
        Host.requireCommand("bash");
        List<ProcessHandle> own = start(PARENT, Map.of(variable, "1"));
        Process guard = startScript("bash --posix");
        guard.outputWriter().append(variable + "=1 proc\ndeadline 0.2\n").flush();
        await().until(() -> JobProcesses.running(own).isEmpty());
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
        track(guard, own.get(0));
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
        Process guard = startScript("sh");
        // An earlier process with this ID started one tick after the boot.
        guard.outputWriter()
                .append(variable + "=1 proc\nknown " + others.get(0).pid() + ":1\n")
                .close();
        guard.waitFor();
        await().until(() -> JobProcesses.running(own).isEmpty());
        assertThat(others).allMatch(JobProcesses::isRunning);
    }

    private Process startScript(String shell) throws IOException {
        try (InputStream script = JobGuard.class.getResourceAsStream("job-guard.sh")) {
            Process guard = new ProcessBuilder(
                            "sh",
                            "-c",
                            "exec " + shell + " -c \"$0\"",
                            new String(script.readAllBytes(), StandardCharsets.US_ASCII))
                    .start();
            started.add(guard.toHandle());
            return guard;
        }
    }

    private static void track(JobGuard guard, ProcessHandle process) {
        guard.track(
                Map.of(process, ProcessStates.stat(process.pid()).orElseThrow().startTicks()));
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
