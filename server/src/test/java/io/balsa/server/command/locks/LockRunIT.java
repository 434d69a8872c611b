package io.balsa.server.command.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code lock run} as a process, with real commands and signals. */
class LockRunIT {
    @TempDir
    private static Path clusterDirectory;

    private static JarCluster cluster;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startTheCluster() {
        cluster = JarCluster.start(clusterDirectory, 1);
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    @Test
    void theCommandHoldsTheLockAndGivesTheExitCode() {
        Cli.Result result = lockRun(
                        "a", "10s", "echo \"token=$BALSA_LOCK_TOKEN name=$BALSA_LOCK_NAME\"; echo oops >&2; exit 7")
                .awaitEnd();
        assertThat(result.exitCode()).as(result.err()).isEqualTo(7);
        assertThat(result.out()).matches("token=[1-9]\\d* name=a\\R");
        assertThat(result.err()).isEqualTo("oops\n");
        assertThat(isHeld("a")).isFalse();
    }

    @Test
    void namesAndArgumentsAreUtf8WithoutALocale() {
        // A shell prints the letters, since the locale of this JVM may lack them too.
        String script = "exec \"$@\" lock run \"$(printf 'gr\\303\\266\\303\\237e')\""
                + " --cluster \"$CLUSTER\" --ttl 10s --"
                + " sh -c 'printf \"%s %s\" \"$BALSA_LOCK_NAME\" \"$1\"' sh \"$(printf 'gr\\303\\274\\303\\237e')\"";
        try (JarProcess process = JarProcess.start(
                directory,
                Map.of("LC_ALL", "C", "CLUSTER", cluster.addresses()),
                List.of("sh", "-c", script, "sh"),
                List.of())) {
            Cli.Result result = process.awaitEnd();
            assertThat(result.err()).isEmpty();
            assertThat(result.out()).isEqualTo("größe grüße");
        }
    }

    /** As in a container, where the first process gets the orphans of all others. */
    @Test
    void theFirstProcessLeavesNoZombies() {
        List<String> container = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");
        List<String> probe = new ArrayList<>(container);
        probe.add("true");
        Host.requireSuccess("a process can't be the first of a namespace", probe.toArray(String[]::new));
        String script =
                "orphan=$(true >/dev/null & echo $!); while test -d /proc/$orphan; do :; done; echo none left; exit 7";
        try (JarProcess process = JarProcess.start(
                directory,
                Map.of("BALSA_CLUSTER", cluster.addresses()),
                container,
                List.of("lock", "run", "first", "--", "sh", "-c", script))) {
            Cli.Result result = process.awaitEnd();
            assertThat(result.err()).isEmpty();
            assertThat(result.out()).isEqualTo("none left\n");
            assertThat(result.exitCode()).isEqualTo(7);
        }
    }

    @Test
    void tokensGrowFromOneRunToTheNext() {
        long first = Long.parseLong(
                lockRun("b", "10s", "echo $BALSA_LOCK_TOKEN").awaitEnd().out().strip());
        long second = Long.parseLong(
                lockRun("b", "10s", "echo $BALSA_LOCK_TOKEN").awaitEnd().out().strip());
        assertThat(second).isGreaterThan(first);
    }

    @Test
    void aLockThatIsHeldIsNotAcquired() {
        cluster.cli("lock", "acquire", "c", "--ttl", "5m").succeeded();
        Cli.Result result = lockRun("c", "10s", "echo never").awaitEnd();
        assertThat(result.exitCode()).isEqualTo(92);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).isEqualTo("balsa: lock 'c' was not free\n");
    }

    @Test
    void theLockIsRenewedWhileTheCommandRuns() {
        try (JarProcess holder = lockRun("d", "10s", "echo holding; exec tail -f /dev/null")) {
            holder.awaitLine("holding"::equals);
            await().atMost(JarProcess.PATIENCE).until(() -> wholeMillis("d") > 11_000);
            Cli.Result other = cluster.cli("lock", "acquire", "d", "--ttl", "10s");
            assertThat(other.exitCode()).as(other.err()).isEqualTo(92);
            assertThat(holder.isAlive()).isTrue();
        }
    }

    @Test
    @Tag("case-75")
    void whenTheLockIsLostTheCommandAndItsDescendantsAreEnded() {
        try (JarProcess holder = lockRun(
                "e",
                "10s",
                "tail -f /dev/null & echo child=$!; echo self=$$; trap '' TERM; wait; while :; do wait; done")) {
            long child = pid(holder, "child=");
            long self = pid(holder, "self=");
            cluster.cli("lock", "release", lease("e")).succeeded();
            Cli.Result result = holder.awaitEnd();
            assertThat(result.exitCode()).as(result.err()).isEqualTo(93);
            assertThat(result.err()).contains("balsa: lock 'e' was lost; ending the command");
            awaitEnd(child);
            awaitEnd(self);
        }
    }

    @Test
    @Tag("case-75")
    void aHolderThatWasPausedTooLongFindsItsLockLost() {
        try (JarProcess holder = lockRun("f", "10s", "echo holding; exec tail -f /dev/null")) {
            holder.awaitLine("holding"::equals);
            long firstToken = token("f");
            holder.signal("STOP");
            Cli.Result next = cluster.cli("lock", "acquire", "f", "--ttl", "1m", "--wait", "30s", "--output", "json");
            assertThat(next.exitCode()).as(next.err()).isZero();
            assertThat(((Number) next.json().get("token")).longValue()).isGreaterThan(firstToken);
            holder.signal("CONT");
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
            // The next holder keeps the lock.
            assertThat(isHeld("f")).isTrue();
        }
    }

    @Test
    @Tag("case-75")
    void aCommandThatEndsWhileItsHolderIsPausedTooLongDoesNotCountAsDone() throws IOException {
        Path end = directory.resolve("end");
        try (JarProcess holder =
                lockRun("k", "10s", "echo self=$$; while [ ! -e end ]; do sleep 0.1; done; echo ending")) {
            long self = pid(holder, "self=");
            holder.signal("STOP");
            Files.createFile(end);
            holder.awaitLine("ending"::equals);
            cluster.cli("lock", "acquire", "k", "--ttl", "1m", "--wait", "30s").succeeded();
            holder.signal("CONT");
            assertThat(holder.awaitEnd().exitCode()).isEqualTo(93);
            awaitEnd(self);
        }
    }

    @Test
    void signalsReachTheCommandWhoseExitCodeCounts() {
        for (String signal : List.of("TERM", "INT")) {
            try (JarProcess holder = lockRun(
                    "g", "10s", "trap 'echo got; exit 9' " + signal + "; echo holding; while :; do sleep 0.1; done")) {
                holder.awaitLine("holding"::equals);
                holder.signal(signal);
                Cli.Result result = holder.awaitEnd();
                assertThat(result.exitCode()).as(result.err()).isEqualTo(9);
                assertThat(result.out()).endsWith("got\n");
                assertThat(isHeld("g")).isFalse();
            }
        }
    }

    @Test
    void aCommandThatASignalEndsGivesThatSignalsCode() {
        assertThat(lockRun("h", "10s", "kill -9 $$").awaitEnd().exitCode()).isEqualTo(137);
        assertThat(isHeld("h")).isFalse();
    }

    @Test
    @Tag("case-74")
    void aWaiterThatIsToldToStopNeverRunsItsCommand() {
        String lease = (String) cluster.cli("lock", "acquire", "i", "--ttl", "5m", "--output", "json")
                .json()
                .get("lease");
        try (JarProcess waiter = start("lock", "run", "i", "--ttl", "10s", "--wait", "5m", "--", "echo", "never")) {
            await().atMost(JarProcess.PATIENCE).until(() -> !waiters("i").isEmpty());
            waiter.signal("TERM");
            Cli.Result result = waiter.awaitEnd();
            assertThat(result.exitCode()).as(result.err()).isEqualTo(143);
            assertThat(result.out()).isEmpty();
        }
        await().atMost(JarProcess.PATIENCE).until(() -> waiters("i").isEmpty());
        cluster.cli("lock", "release", lease).succeeded();
        assertThat(isHeld("i")).isFalse();
    }

    @Test
    void aMissingCommandLeavesTheLockFree() {
        Cli.Result missing = start("lock", "run", "j", "--ttl", "10s", "--", "no-such-command")
                .awaitEnd();
        assertThat(missing.exitCode()).isEqualTo(127);
        assertThat(missing.err()).isEqualTo("balsa: there is no command 'no-such-command'\n");
        Cli.Result directoryAsCommand = start("lock", "run", "j", "--ttl", "10s", "--", directory.toString())
                .awaitEnd();
        assertThat(directoryAsCommand.exitCode()).isEqualTo(126);
        assertThat(isHeld("j")).isFalse();
    }

    @Test
    @Tag("case-74")
    void anAcquisitionThatIsToldToStopLeavesNoWaiter() {
        String lease = (String) cluster.cli("lock", "acquire", "l", "--ttl", "5m", "--output", "json")
                .json()
                .get("lease");
        Map.of("INT", 130, "TERM", 143).forEach((signal, exitCode) -> {
            try (JarProcess waiter = start("lock", "acquire", "l", "--ttl", "10m", "--wait", "5m")) {
                await().atMost(JarProcess.PATIENCE).until(() -> !waiters("l").isEmpty());
                waiter.signal(signal);
                Cli.Result result = waiter.awaitEnd();
                assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
                assertThat(result.out()).isEmpty();
                assertThat(waiters("l")).isEmpty();
            }
        });
        cluster.cli("lock", "release", lease).succeeded();
        assertThat(isHeld("l")).isFalse();
    }

    /** The second run stands for a host whose clock is late, and which finds the job's own lock free again. */
    @Test
    void theCronRecipeRunsAShortJobOncePerPeriod() throws IOException {
        String line = Repository.lines("docs/reference/lock-reference.md").stream()
                .filter(each -> each.startsWith("0 * * * * "))
                .findFirst()
                .orElseThrow();
        Path job = Files.writeString(directory.resolve("report"), "#!/bin/sh\necho ran >>runs\n");
        assertThat(job.toFile().setExecutable(true)).isTrue();
        String script = "jvm=\"$*\"; balsa() { $jvm \"$@\"; }; "
                + line.substring("0 * * * * ".length()).replace("/opt/report", "./report");
        List<Integer> exitCodes = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            if (run == 2) {
                // The next period begins after the first lock has expired.
                cluster.cli("lock", "release", lease("report-hour")).succeeded();
            }
            try (JarProcess host = JarProcess.start(
                    directory,
                    Map.of("BALSA_CLUSTER", cluster.addresses()),
                    List.of("sh", "-c", script, "sh"),
                    List.of())) {
                exitCodes.add(host.awaitEnd().exitCode());
            }
        }
        assertThat(exitCodes).containsExactly(0, 92, 0);
        assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(2);
    }

    private JarProcess lockRun(String name, String ttl, String script) {
        return start("lock", "run", name, "--ttl", ttl, "--kill-after", "200ms", "--", "sh", "-c", script);
    }

    private JarProcess start(String... arguments) {
        return JarProcess.start(
                directory, Map.of("BALSA_CLUSTER", cluster.addresses()), new ArrayList<>(List.of(arguments)));
    }

    private static long pid(JarProcess process, String prefix) {
        String line = process.awaitLine(printed -> printed.startsWith(prefix));
        return Long.parseLong(line.substring(prefix.length()));
    }

    private static void awaitEnd(long pid) {
        await("the end of " + pid).atMost(JarProcess.PATIENCE).until(() -> ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .isEmpty());
    }

    private static Map<String, Object> show(String name) {
        Cli.Result result = cluster.cli("lock", "show", name, "--output", "json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.json();
    }

    private static boolean isHeld(String name) {
        return (boolean) show(name).get("held");
    }

    private static String lease(String name) {
        return (String) show(name).get("lease");
    }

    private static long token(String name) {
        return ((Number) show(name).get("token")).longValue();
    }

    /** The time from the acquisition of a lock to its end, as it stands now. Without a renewal, that is the time to live. */
    private static long wholeMillis(String name) {
        Map<?, ?> holder = (Map<?, ?>) ((List<?>) show(name).get("holders")).get(0);
        return ((Number) holder.get("heldMillis")).longValue() + ((Number) holder.get("remainingMillis")).longValue();
    }

    private static List<?> waiters(String name) {
        return (List<?>) show(name).get("waiters");
    }
}
