package io.balsa.server.command.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.FaultyNetwork;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that loses its lock, its terminal or its {@code balsa} has exited before the next holder's job starts. */
class LockRunGuardIT {
    /** Only SIGKILL stops it. It adds its ID to the file {@code ids}. */
    private static final String WORKER =
            """
            trap '' HUP INT TERM
            echo $$ >>ids
            while :; do sleep 0.05; done
            """;

    private static JarCluster cluster;
    private static int locks;

    private final String lock = "job-" + locks++;
    private final List<ProcessHandle> workers = new ArrayList<>();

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
        Files.createFile(directory.resolve("ids"));
    }

    @AfterEach
    void killTheWorkers() {
        workers.forEach(ProcessHandle::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill -s KILL ", "kill -s KILL -- -"})
    void aJobDiesWithItsBalsa(String kill) throws IOException {
        String job = "(setsid sh worker.sh &); env -i sh worker.sh & exec sh worker.sh";
        // Balsa leads a process group, as under timeout(1).
        try (JarProcess holder = lockRun(cluster, List.of("setsid"), "--ttl", "5s", "--", "sh", "-c", job)) {
            awaitWorkers(3);
            assertThat(Host.run(List.of("sh", "-c", kill + holder.pid())).exitCode())
                    .isZero();
            acquire(cluster);
            assertThatNoWorkerRuns();
        }
    }

    /** Ctrl-Z stops the foreground process group, which timeout(1) has left. */
    @Test
    void aJobLivesThroughAShortFreezeOfBalsaAndIsKilledBeforeItsLeaseExpires() throws IOException {
        String job = "(setsid sh worker.sh &); exec timeout 1h sh worker.sh";
        try (JarProcess holder = lockRun(cluster, List.of(), "--ttl", "8s", "--", "sh", "-c", job)) {
            awaitWorkers(2);
            long firstExpiry = expiryMillis(cluster);
            holder.signal("STOP");
            holder.signal("CONT");
            // The third renewal comes after the guard's first deadline.
            await().atMost(JarProcess.PATIENCE).until(() -> expiryMillis(cluster) > firstExpiry + 7_500);
            assertThat(workers).allMatch(worker -> worker.info().command().isPresent());

            holder.signal("STOP");
            acquire(cluster);
            assertThat(workers).noneMatch(LockRunGuardIT::canRun);
            await().untilAsserted(this::assertThatNoWorkerRuns);
            holder.signal("CONT");
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
        }
    }

    @Test
    void aJobThatSurvivesTheHangUpOfItsTerminalIsKilled() throws IOException {
        Host.requireCommand("script");
        Files.writeString(directory.resolve("job.sh"), "test -t 0 && test -t 1 && true </dev/tty && sh worker.sh; :");
        // The named pipe keeps the terminal's input open.
        List<String> terminal = List.of(
                "sh",
                "-c",
                "mkfifo keys; SHELL=/bin/sh exec env --default-signal=HUP script -qec \"exec $*\" /dev/null <>keys",
                "sh");
        try (JarProcess script = lockRun(cluster, terminal, "--ttl", "5m", "--", "sh", "job.sh")) {
            awaitWorkers(1);
            List<ProcessHandle> balsa =
                    ProcessHandle.of(script.pid()).orElseThrow().children().toList();
            try {
                script.kill();
                // The lock is released, since it would expire only much later.
                acquire(cluster);
                assertThatNoWorkerRuns();
            } finally {
                balsa.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    @Test
    void aJobLivesThroughAFailoverAndCleansUpInTimeWhenItIsCutOff(@TempDir Path clusterDirectory) throws IOException {
        String job = "trap 'sleep 1; echo cleaned; exit' TERM; sh worker.sh & wait";
        try (JarCluster three = JarCluster.of(clusterDirectory, 3)) {
            FaultyNetwork network = three.behindFaultyNetwork();
            three.startAll();
            String leader = three.awaitLeader();
            try (JarProcess holder = lockRun(three, List.of(), "--", "sh", "-c", job)) {
                awaitWorkers(1);
                three.kill(leader);
                three.awaitLeader();
                long expiry = expiryMillis(three);
                await().atMost(JarProcess.PATIENCE).until(() -> expiryMillis(three) > expiry + 1_000);
                assertThat(holder.err()).doesNotContain("ending the command");

                three.ids().forEach(id -> network.cut(FaultyNetwork.CLIENTS, id));
                await().atMost(JarProcess.PATIENCE).until(() -> holder.out().contains("cleaned"));
                assertThat(holder.err()).contains("could not be renewed in time; ending the command");
                network.heal();
                acquire(three);
                assertThatNoWorkerRuns();
                assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
            }
        }
    }

    /** The grace period is longer than the lease, so only the lease's expiry can cause the SIGKILL. */
    @Test
    void aJobThatIgnoresSigtermIsKilledWhenItsLeaseExpires() throws IOException {
        try (JarProcess holder = lockRun(
                cluster, List.of(), "--ttl", "5s", "--kill-after", "5m", "--timeout", "3s", "--", "sh", "worker.sh")) {
            awaitWorkers(1);
            cluster.node("n1").signal("STOP");
            try {
                assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
                assertThat(holder.err()).contains("could not be renewed in time");
                assertThatNoWorkerRuns();
            } finally {
                cluster.node("n1").signal("CONT");
            }
        }
    }

    @Test
    void theJobHasThePipesOfBalsa() {
        List<String> pipes = List.of("sh", "-c", "echo hello | \"$@\" | tr a-z A-Z", "sh");
        try (JarProcess shell = lockRun(cluster, pipes, "--", "cat")) {
            assertThat(shell.awaitEnd().out()).isEqualTo("HELLO\n");
        }
    }

    private JarProcess lockRun(JarCluster target, List<String> wrapper, String... arguments) {
        List<String> all = new ArrayList<>(List.of("lock", "run", lock));
        all.addAll(List.of(arguments));
        return JarProcess.start(directory, Map.of("BALSA_CLUSTER", target.addresses()), wrapper, all);
    }

    private void awaitWorkers(int count) throws IOException {
        Path ids = directory.resolve("ids");
        await().atMost(JarProcess.PATIENCE).until(() -> Files.readAllLines(ids).size() == count);
        for (String id : Files.readAllLines(ids)) {
            workers.add(ProcessHandle.of(Long.parseLong(id)).orElseThrow());
        }
    }

    private void acquire(JarCluster target) {
        target.cli("lock", "acquire", lock, "--ttl", "1m", "--wait", "1m").succeeded();
    }

    /** A zombie has no executable any more. */
    private void assertThatNoWorkerRuns() {
        assertThat(workers).noneMatch(worker -> worker.info().command().isPresent());
    }

    /** The guard first stops the processes that it knows, and kills them after its search for others. */
    private static boolean canRun(ProcessHandle worker) {
        try {
            return Files.readAllLines(Path.of("/proc/" + worker.pid() + "/status")).stream()
                    .anyMatch(line -> line.matches("State:\\s+[RSD].*"));
        } catch (IOException gone) {
            return false;
        }
    }

    private long expiryMillis(JarCluster target) {
        Cli.Result result = target.cli("lock", "show", lock, "--output", "json");
        Map<?, ?> holder = (Map<?, ?>) ((List<?>) result.json().get("holders")).get(0);
        return ((Number) holder.get("heldMillis")).longValue() + ((Number) holder.get("remainingMillis")).longValue();
    }
}
