package io.balsa.server.command.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows the sessions of processes")
class StopScopeTest {
    private static final long NO_COMMAND = -1;

    private final List<ProcessHandle> job = new ArrayList<>();

    @AfterEach
    void killTheProcesses() {
        job.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void onlyTheCodesOfSignalsStopTheJobAndTheySpareItsDaemon() throws IOException {
        ProcessHandle orphan = start("sh");
        ProcessHandle step = start("setsid", "sh");
        start("setsid", "sh");
        StopScope scope = new StopScope(NO_COMMAND, step::equals);
        for (int code = 0; code <= 255; code++) {
            assertThat(scope.select(job, OptionalInt.of(code)))
                    .as("exit code %d", code)
                    .isEqualTo(code >= 129 && code <= 192 ? List.of(orphan, step) : List.of());
        }
    }

    @Test
    void theCommandsOwnSessionIsNotSpared() throws IOException {
        ProcessHandle command = start("setsid", "sh");
        assertThat(new StopScope(command.pid(), process -> false).select(job, OptionalInt.of(139)))
                .containsExactly(command);
    }

    @Test
    void afterASignalOnlyExitCodeZeroSparesANewSessionUntilTheLockIsLost() throws IOException {
        StopScope scope = new StopScope(NO_COMMAND, process -> true);
        scope.onSignal(job);
        ProcessHandle cleanup = start("sh");
        ProcessHandle service = start("setsid", "sh");
        assertThat(scope.select(job, OptionalInt.of(0))).containsExactly(cleanup);
        for (OptionalInt exitCode : List.of(OptionalInt.empty(), OptionalInt.of(1), OptionalInt.of(143))) {
            assertThat(scope.select(job, exitCode)).containsExactly(cleanup, service);
        }
        scope.onLockLost();
        assertThat(scope.select(job, OptionalInt.of(0))).containsExactly(cleanup, service);
    }

    /** Returns when the shell runs, and thus has its session. */
    private ProcessHandle start(String... shell) throws IOException {
        List<String> command = new ArrayList<>(List.of(shell));
        command.addAll(List.of("-c", "echo up; exec sleep 600"));
        Process process = new ProcessBuilder(command).start();
        job.add(process.toHandle());
        assertThat(process.inputReader().readLine()).isEqualTo("up");
        return process.toHandle();
    }
}
