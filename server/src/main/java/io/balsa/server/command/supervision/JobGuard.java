package io.balsa.server.command.supervision;

import io.balsa.raft.internal.base.logging.Log;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A shell that kills a job when this process can't. It acts when its pipe from this process closes, as after SIGKILL,
 * or when its deadline passes, as after Ctrl-Z.
 *
 * <p>It finds the job's processes by the rule of {@link JobProcesses}. Until then it only waits for input.
 */
final class JobGuard {
    private static final Log LOG = Log.of(JobGuard.class);
    private static final long EXIT_TIMEOUT_MILLIS = 1_000;

    /** Two readings of the same deadline differ by less than this. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(10);

    private final Process shell;

    /** The deadline that the shell knows, on the scale of {@link System#nanoTime}. Guarded by this. */
    private Duration deadline = Duration.ofNanos(Long.MIN_VALUE);

    private JobGuard(Process shell) {
        this.shell = shell;
    }

    /**
     * Starts a guard, and waits until it ignores signals.
     *
     * @param mark the job's environment variable, with its value
     * @param usesProc whether the guard searches {@code /proc}; otherwise it finds only descendants
     */
    static JobGuard start(String mark, boolean usesProc) throws IOException {
        try {
            // In a session of its own, it survives a SIGKILL to the process group, as from timeout(1).
            return start(List.of("setsid"), mark, usesProc);
        } catch (IOException noSetsid) {
            return start(List.of(), mark, usesProc);
        }
    }

    private static JobGuard start(List<String> launcher, String mark, boolean usesProc) throws IOException {
        List<String> command = new ArrayList<>(launcher);
        // The command line lacks the word balsa, so that pkill -9 -f balsa spares the guard.
        command.addAll(List.of("/bin/sh", "-c", "eval \"$JOB_GUARD\""));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        // Variables such as SHELLOPTS and GREP_OPTIONS would change what the script does.
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        try (InputStream script = Objects.requireNonNull(JobGuard.class.getResourceAsStream("job-guard.sh"))) {
            builder.environment().put("JOB_GUARD", new String(script.readAllBytes(), StandardCharsets.US_ASCII));
        }
        JobGuard guard = new JobGuard(builder.start());
        guard.send(mark + (usesProc ? " proc" : ""));
        if (guard.shell.inputReader().readLine() == null) {
            throw new IOException("/bin/sh exited at once");
        }
        return guard;
    }

    /** Replaces the processes that belong to the job even if they lack its variable. Each has its start in ticks. */
    void track(Map<ProcessHandle, Long> processes) {
        StringBuilder line = new StringBuilder("known");
        processes.forEach((process, ticks) ->
                line.append(' ').append(process.pid()).append(':').append(ticks));
        send(line.toString());
    }

    /** Sets the deadline, unless the shell has a later one. */
    synchronized void extendDeadline(Supplier<Duration> timeLeft) {
        // The clock is read first, so that a pause of this thread is not taken for an extension.
        Duration now = Duration.ofNanos(System.nanoTime());
        Duration left = timeLeft.get();
        if (!left.isNegative() && now.plus(left).compareTo(deadline.plus(CLOCK_TOLERANCE)) > 0) {
            deadline = now.plus(left);
            send("deadline " + BigDecimal.valueOf(left.toMillis(), 3));
        }
    }

    /** Whether the deadline has passed, so that the shell has begun to kill the job. */
    boolean hasExpired() {
        try {
            return shell.inputReader().ready();
        } catch (IOException e) {
            LOG.debug("the job's guard has exited", e);
            return false;
        }
    }

    private synchronized void send(String line) {
        try {
            shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            shell.getOutputStream().flush();
        } catch (IOException e) {
            LOG.debug("the job's guard has exited", e);
        }
    }

    /** Makes the guard kill the job now, and waits briefly for that. */
    void killJob() {
        try {
            shell.getOutputStream().close();
        } catch (IOException e) {
            LOG.debug("the job's guard has exited", e);
        }
        awaitExit();
    }

    /** Stops the guard, and leaves the job alone. */
    void dismiss() {
        send("dismiss");
        awaitExit();
    }

    private void awaitExit() {
        try {
            shell.waitFor(EXIT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
