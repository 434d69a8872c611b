package io.balsa.server.command.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a signal, {@code lock run} holds its lock until the processes of its job have exited. */
class LockRunStopIT {
    /** A program that cleans up after a signal, until the test creates the file {@code clean}. */
    private static final String WORKER =
            """
            clean() { echo "cleaning after $1" >>log; until [ -e clean ]; do sleep 0.05; done; echo done >>log; exit; }
            trap 'clean TERM' TERM
            trap 'clean INT' INT
            echo "worker=$$" >&3
            while :; do sleep 0.05; done
            """;

    private static final String WAITING = "stays held until these processes of the command exit: ";

    private static JarCluster cluster;
    private static int locks;

    private final String lock = "job-" + locks++;
    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @BeforeAll
    static void startTheCluster(@TempDir Path clusterDirectory) {
        cluster = JarCluster.start(clusterDirectory, 1);
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    @BeforeEach
    void writeTheWorker() throws IOException {
        Files.writeString(directory.resolve("worker.sh"), WORKER);
        Files.createFile(directory.resolve("log"));
    }

    @AfterEach
    void endTheJob() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** The job, the signal to Balsa, the signal that the worker gets, and the exit code. */
    private static Stream<Arguments> jobs() {
        String acceptingInterrupts = "trap 'exit 9' INT; env --default-signal=INT sh worker.sh & wait";
        return Stream.of(
                Arguments.of("exec sh worker.sh", "TERM", "TERM", 0),
                Arguments.of("exec sh worker.sh", "INT", "INT", 0),
                Arguments.of("sh worker.sh; echo next step >>log", "TERM", "TERM", 143),
                Arguments.of("sh -c 'sh worker.sh; echo next step >>log'; :", "TERM", "TERM", 143),
                Arguments.of("sh worker.sh | cat", "TERM", "TERM", 143),
                Arguments.of("setsid sh worker.sh; :", "TERM", "TERM", 143),
                Arguments.of("sh worker.sh & wait", "TERM", "TERM", 143),
                Arguments.of("trap 'exit 0' TERM; sh worker.sh & wait", "TERM", "TERM", 0),
                Arguments.of("trap 'exit 9' INT; sh worker.sh & wait", "INT", "TERM", 9),
                Arguments.of(acceptingInterrupts, "INT", "INT", 9),
                Arguments.of(acceptingInterrupts.replace("sh worker", "setsid sh worker"), "INT", "TERM", 9));
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void theLockIsHeldUntilTheWorkerHasCleanedUp(String job, String signal, String received, int exitCode)
            throws IOException {
        try (JarProcess holder = lockRun(job)) {
            ProcessHandle worker = awaitWorker(holder);
            holder.signal(signal);
            awaitCleaning(holder);
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(exitCode);
            assertThat(log()).containsExactly("cleaning after " + received, "done");
            await().until(() -> !worker.isAlive());
        }
    }

    @Test
    void aSurvivorIsNamedAndNotKilledAndGetsFurtherSignals() throws IOException {
        try (JarProcess holder = lockRun("sh worker.sh; :")) {
            ProcessHandle worker = awaitWorker(holder);
            holder.signal("TERM");
            // The note comes long after --kill-after.
            awaitNote(holder);
            assertThat(holder.err()).contains(WAITING + worker.pid());
            holder.signal("INT");
            await().until(() -> log().contains("cleaning after INT"));
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(143);
            assertThat(log()).endsWith("done");
        }
    }

    /** Many programs abort their cleanup at a second signal. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "trap 'kill $!; exit 7' TERM; sh worker.sh & wait",
                "exec bash -c 'trap \"kill \\$!\" EXIT; sh worker.sh & wait'"
            })
    void aWorkerThatTheCommandHasSignalledGetsNoSecondSignalDuringTheGracePeriod(String job) throws IOException {
        try (JarProcess holder = lockRun(List.of(), "5m", job)) {
            awaitWorker(holder);
            holder.signal("TERM");
            awaitNote(holder);
            finishCleaning(holder);
            assertThat(log()).containsExactly("cleaning after TERM", "done");
        }
    }

    @Test
    void aStepThatStartsAfterTheSignalGetsItToo() throws IOException {
        Files.writeString(
                directory.resolve("steps.sh"), "echo up; until [ -e go ]; do sleep 0.05; done; sh worker.sh; :");
        String job = "trap ': >go; until [ -e end ]; do sleep 0.05; done; exit' TERM; sh steps.sh & wait";
        try (JarProcess holder = lockRun(job)) {
            holder.awaitLine("up"::equals);
            holder.signal("TERM");
            awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            awaitCleaning(holder);
            finishCleaning(holder);
            assertThat(log()).containsExactly("cleaning after TERM", "done");
        }
    }

    /** Bash handles SIGTERM for the sake of its EXIT trap, and then leaves its current step behind. */
    @Test
    void aStepThatAScriptWithAnExitTrapLeavesBehindGetsTheSignal() throws IOException {
        Files.writeString(
                directory.resolve("steps.sh"),
                "trap : EXIT; echo up; until [ -e go ]; do sleep 0.05; done; sh worker.sh; :");
        String job = "trap ': >go; until [ -e end ]; do sleep 0.05; done; exit' TERM; bash steps.sh & wait";
        try (JarProcess holder = lockRun(job)) {
            holder.awaitLine("up"::equals);
            holder.signal("TERM");
            awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            awaitCleaning(holder);
            finishCleaning(holder);
            assertThat(log()).containsExactly("cleaning after TERM", "done");
        }
    }

    @Test
    void aCommandWhoseMainThreadHasExitedGetsTheSignal() throws IOException {
        Host.requireCommand("python3");
        Files.writeString(
                directory.resolve("threads.py"),
                """
                import ctypes, os, threading, time
                def work():
                    while ") Z " not in open("/proc/self/stat").read():
                        time.sleep(0.01)
                    print(f"worker={os.getpid()}", flush=True)
                    time.sleep(600)
                threading.Thread(target=work).start()
                ctypes.CDLL(None).pthread_exit(None)
                """);
        try (JarProcess holder = lockRun("exec python3 threads.py")) {
            awaitWorker(holder);
            assertThat(holder.terminate().exitCode()).isEqualTo(143);
            assertThat(isHeld()).isFalse();
        }
    }

    /** Following the job lists the processes, and reads only the files of new ones. */
    @Test
    void theProcessesOfAnIdleJobAreNotReadAgain() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/io")), "the kernel does not count a process's reads");
        String job = "for each in $(seq 300); do sleep 600 & done; echo worker=$$; wait";
        try (JarProcess holder = lockRun(job)) {
            awaitWorker(holder);
            awaitRenewal();
            long before = readCalls(holder);
            awaitRenewal();
            assertThat(readCalls(holder) - before).isLessThan(1_000);
        }
    }

    private static long readCalls(JarProcess process) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).stream()
                .filter(line -> line.startsWith("syscr: "))
                .mapToLong(line -> Long.parseLong(line.substring("syscr: ".length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aProgramThatACleanupStartsGetsNoSignal() throws IOException {
        Files.writeString(
                directory.resolve("parent.sh"),
                "trap 'trap : TERM; sh worker.sh; exit' TERM; echo up; sleep 600 & wait");
        String job = "trap 'kill $!; until [ -e end ]; do sleep 0.05; done; exit' TERM; sh parent.sh & wait";
        try (JarProcess holder = lockRun(job)) {
            holder.awaitLine("up"::equals);
            holder.signal("TERM");
            ProcessHandle worker = awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            awaitNote(holder);
            assertThat(holder.err()).contains(Long.toString(worker.pid()));
            assertThat(log()).isEmpty();
            assertThat(isHeld()).isTrue();
        }
    }

    @Test
    void aSurvivorIsKilledWhenTheLockIsLost() {
        try (JarProcess holder = lockRun("sh worker.sh; :")) {
            ProcessHandle worker = awaitWorker(holder);
            holder.signal("TERM");
            awaitCleaning(holder);
            cluster.cli("lock", "release", (String) show().get("lease")).succeeded();
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
            await().until(() -> !worker.isAlive());
        }
    }

    /** Ctrl-C and systemd signal all processes at once. Here the shell is certainly gone before Balsa handles it. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void aSignalToAllProcessesReachesTheWorkerOnce(String signal) throws IOException {
        try (JarProcess holder = lockRun("trap 'exit 9' TERM INT; sh worker.sh & wait")) {
            ProcessHandle worker = awaitWorker(holder);
            ProcessHandle shell = worker.parent().orElseThrow();
            holder.signal("STOP");
            Host.run(List.of("sh", "-c", "kill -s " + signal + " " + shell.pid() + " " + worker.pid()));
            await().until(() -> !worker.parent().equals(Optional.of(shell)));
            holder.signal(signal);
            holder.signal("CONT");
            awaitNote(holder);
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(9);
            // As a background job, the worker ignores SIGINT.
            assertThat(log()).containsExactly("cleaning after TERM", "done");
        }
    }

    @Test
    void afterAHangUpTheLockIsHeldDuringTheGracePeriod() {
        try (JarProcess holder = lockRun(List.of("env", "--default-signal=HUP"), "5m", "sh worker.sh; :")) {
            awaitWorker(holder);
            holder.signal("HUP");
            await().until(() -> holder.err().contains(WAITING) || !isHeld());
            assertThat(isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void aJobThatHandlesTheSignalGoesOnWithItsWorker(String signal) throws IOException {
        String job = "trap 'echo handled' " + signal + "; sh worker.sh & until [ -e end ]; do sleep 0.05; done;"
                + " kill -KILL $!; exit 5";
        try (JarProcess holder = lockRun(job)) {
            awaitWorker(holder);
            holder.signal(signal);
            holder.awaitLine("handled"::equals);
            awaitRenewal();
            Files.createFile(directory.resolve("end"));
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(5);
            assertThat(log()).isEmpty();
        }
    }

    @Test
    void aDaemonOutlivesANormalExit() throws IOException {
        try (JarProcess holder = lockRun("sh worker.sh & until [ -e end ]; do sleep 0.05; done")) {
            ProcessHandle daemon = awaitWorker(holder);
            awaitRenewal();
            Files.createFile(directory.resolve("end"));
            assertThat(holder.awaitEnd().exitCode()).isZero();
            assertThat(isHeld()).isFalse();
            assertThat(daemon.isAlive()).isTrue();
            assertThat(log()).isEmpty();
        }
    }

    /** Perl writes its title over its environment, and the signal takes its parent away. */
    @Test
    void aWorkerThatSetsItsTitleKeepsTheLockAfterASignalToTheGroup() throws IOException {
        Host.requireCommand("perl");
        Files.writeString(
                directory.resolve("worker.pl"),
                """
                $0 = 'worker';
                $SIG{TERM} = sub { select undef, undef, undef, 0.05 until -e 'clean'; exit };
                syswrite STDOUT, "worker=$$\\n";
                sleep 600;
                """);
        try (JarProcess holder = lockRun(List.of("setsid"), "200ms", "perl worker.pl; :")) {
            ProcessHandle worker = awaitWorker(holder);
            awaitRenewal();
            assertThat(Host.succeeds("sh", "-c", "kill -s TERM -- -" + holder.pid()))
                    .isTrue();
            awaitNote(holder);
            assertThat(holder.err()).contains(WAITING + worker.pid());
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(143);
        }
    }

    @ParameterizedTest
    @CsvSource({"SEGV, 139, sh worker.sh", "ABRT, 134, setsid sh worker.sh", "PIPE, 141, (sh worker.sh &); sleep 600"})
    void aCommandThatCrashesStopsItsStep(String signal, int exitCode, String step) throws IOException {
        try (JarProcess holder = lockRun("ulimit -c 0; echo self=$$; " + step + "; :")) {
            awaitWorker(holder);
            if (step.startsWith("setsid")) {
                // Only a search before the crash shows that the step was still in the tree.
                awaitRenewal();
            }
            assertThat(Host.succeeds(
                            "sh",
                            "-c",
                            "kill -s " + signal + " "
                                    + awaitProcess(holder, "self=").pid()))
                    .isTrue();
            awaitCleaning(holder);
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(exitCode);
            assertThat(log()).containsExactly("cleaning after TERM", "done");
        }
    }

    @Test
    void anExitCodeAloneSparesADaemonThatHasLeftTheTreeAndTheSession() throws IOException {
        String job = "(setsid sh worker.sh &); sleep 600 & h=$!; until [ -e end ]; do sleep 0.05; done;"
                + " kill $h; wait $h";
        try (JarProcess holder = lockRun(job)) {
            ProcessHandle daemon = awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            assertThatItIsSpared(daemon, holder, 143);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "HUP"})
    void exitCodeZeroSparesAServiceThatTheCleanupHasStarted(String signal) throws IOException {
        try (JarProcess holder = lockRun(List.of("env", "--default-signal=HUP"), "5m", restartingJob(0))) {
            holder.awaitLine("up"::equals);
            holder.signal(signal);
            ProcessHandle service = awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            assertThatItIsSpared(service, holder, signal.equals("HUP") ? 129 : 0);
        }
    }

    @Test
    void anotherExitCodeStopsAServiceThatTheCleanupHasStarted() throws IOException {
        try (JarProcess holder = lockRun(restartingJob(1))) {
            holder.awaitLine("up"::equals);
            holder.signal("TERM");
            awaitWorker(holder);
            Files.createFile(directory.resolve("end"));
            awaitCleaning(holder);
            assertThat(finishCleaning(holder).exitCode()).isEqualTo(1);
        }
    }

    /** The cleanup outlasts the lease, which shows that the guard leaves it its time after a forced release. */
    @Test
    void aLostLockKillsAServiceThatTheCleanupHasStarted() throws IOException {
        String job = restartingJob(0).replace("exit 0", "sleep 5; echo cleaned; exit 0");
        Files.createFile(directory.resolve("end"));
        try (JarProcess holder = lockRun(List.of(), "5s", "8s", job)) {
            holder.awaitLine("up"::equals);
            cluster.cli("lock", "release", (String) show().get("lease")).succeeded();
            ProcessHandle service = awaitWorker(holder);
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
            assertThat(holder.out()).contains("cleaned");
            assertThat(service.info().command()).isEmpty();
        }
    }

    @Test
    void aSignalStopsADaemonThatBeganBeforeIt() throws IOException {
        try (JarProcess holder = lockRun("trap 'exit 0' TERM; (setsid sh worker.sh &); sleep 600 & wait")) {
            awaitWorker(holder);
            awaitRenewal();
            holder.signal("TERM");
            awaitCleaning(holder);
            assertThat(isHeld()).isTrue();
            assertThat(finishCleaning(holder).exitCode()).isZero();
        }
    }

    /** After SIGTERM, it starts the worker as a service, and exits when the file {@code end} exists. */
    private static String restartingJob(int exitCode) {
        return "trap 'setsid sh worker.sh & until [ -e end ]; do sleep 0.05; done; exit " + exitCode + "' TERM;"
                + " echo up; while :; do sleep 0.05; done";
    }

    private void assertThatItIsSpared(ProcessHandle daemon, JarProcess holder, int exitCode) {
        await().until(() -> !log().isEmpty() || !holder.isAlive());
        assertThat(log()).isEmpty();
        assertThat(holder.awaitEnd().exitCode()).isEqualTo(exitCode);
        assertThat(isHeld()).isFalse();
        assertThat(daemon.info().command()).isPresent();
    }

    /** The first process of this container reaps no orphans, so the worker stays as a zombie. */
    @Test
    void aZombieCountsAsExited() {
        List<String> container = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");
        Host.requireSuccess(
                "a process can't be the first of a namespace",
                Stream.concat(container.stream(), Stream.of("true")).toArray(String[]::new));
        List<String> wrapper = new ArrayList<>(container);
        wrapper.addAll(List.of("sh", "-c", "(\"$@\"; echo code=$?) & exec tail -f /dev/null", "sh"));
        try (JarProcess first = lockRun(wrapper, "200ms", "tail -f /dev/null & kill $PPID; wait")) {
            assertThat(first.awaitLine(line -> line.startsWith("code="))).isEqualTo("code=143");
            assertThat(isHeld()).isFalse();
        }
    }

    private JarProcess lockRun(String job) {
        return lockRun(List.of(), "200ms", job);
    }

    private JarProcess lockRun(List<String> wrapper, String killAfter, String job) {
        return lockRun(wrapper, "10s", killAfter, job);
    }

    private JarProcess lockRun(List<String> wrapper, String ttl, String killAfter, String job) {
        // The worker's standard error is discarded, so that the test sees only Balsa's.
        String script = "exec 3>&1 2>/dev/null; " + job;
        return JarProcess.start(
                directory,
                Map.of("BALSA_CLUSTER", cluster.addresses()),
                wrapper,
                List.of("lock", "run", lock, "--ttl", ttl, "--kill-after", killAfter, "--", "sh", "-c", script));
    }

    private ProcessHandle awaitWorker(JarProcess holder) {
        return awaitProcess(holder, "worker=");
    }

    private ProcessHandle awaitProcess(JarProcess holder, String prefix) {
        String line = holder.awaitLine(printed -> printed.startsWith(prefix));
        ProcessHandle.of(holder.pid()).orElseThrow().descendants().forEach(started::add);
        ProcessHandle process = ProcessHandle.of(Long.parseLong(line.substring(prefix.length())))
                .orElseThrow();
        started.add(process);
        return process;
    }

    private void awaitCleaning(JarProcess holder) {
        await().until(() -> !log().isEmpty() || !holder.isAlive());
        assertThat(holder.isAlive()).as("Balsa waits for the worker").isTrue();
    }

    private static void awaitNote(JarProcess holder) {
        await().until(() -> holder.err().contains(WAITING) || !holder.isAlive());
    }

    private Cli.Result finishCleaning(JarProcess holder) throws IOException {
        Files.createFile(directory.resolve("clean"));
        Cli.Result result = holder.awaitEnd();
        assertThat(isHeld()).isFalse();
        return result;
    }

    private void awaitRenewal() {
        long before = expiryMillis();
        await().until(() -> expiryMillis() > before + 1_000);
    }

    /** The time from the acquisition of the lock to its expiry. */
    private long expiryMillis() {
        Map<?, ?> holder = (Map<?, ?>) ((List<?>) show().get("holders")).get(0);
        return ((Number) holder.get("heldMillis")).longValue() + ((Number) holder.get("remainingMillis")).longValue();
    }

    private List<String> log() {
        try {
            return Files.readAllLines(directory.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, Object> show() {
        Cli.Result result = cluster.cli("lock", "show", lock, "--output", "json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.json();
    }

    private boolean isHeld() {
        return (boolean) show().get("held");
    }
}
