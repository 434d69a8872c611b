package io.balsa.server.command.supervision;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Signals;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command that uses the input and output of this process, and the signals that stop its {@linkplain JobProcesses
 * job}.
 *
 * <p>A forwarded signal goes to the command alone, which may handle it and go on. Once the command has exited, each
 * survivor gets one signal, since a second would abort the cleanup of many programs. A process that started after the
 * signal may be part of its parent's cleanup, so it gets its signal only when that parent has exited.
 */
public final class ChildProcess implements AutoCloseable {
    private static final long POLL_MILLIS = 20;
    private static final Duration SEARCH_INTERVAL = Duration.ofMillis(500);
    private static final Duration NOTE_DELAY = Duration.ofSeconds(2);
    private static final Duration GROUP_SIGNAL_DELAY = Duration.ofMillis(500);
    private static final Signals.Signal TERM = new Signals.Signal("TERM", 15);

    private final Process process;
    private final JobProcesses job;
    private final StopScope scope;

    /** The last request to stop; null before the first. Guarded by this. */
    private Stop stop;

    /** Whether {@link #terminate} has begun, after which survivors get no other signal. Guarded by this. */
    private boolean isTerminating;

    /** Whether the job is over, so that its remaining processes are daemons. Guarded by this. */
    private boolean isDetached;

    /** One request to stop, and which processes have yet to get it. */
    private static final class Stop {
        final Signals.Signal signal;

        /** Whether the survivors may have the signal already, from the command or from systemd. */
        final boolean mayHaveSignal;

        /** The processes that get the signal after the command's exit, even if their parents live. */
        final Set<ProcessHandle> addressed = new HashSet<>();

        final Set<ProcessHandle> signalled = new HashSet<>();

        /** When each of the other processes was first seen without its parent. */
        final Map<ProcessHandle, Long> orphanedNanos = new HashMap<>();

        /** Whether no survivor can have begun a cleanup yet, so that the next search addresses all. */
        boolean addressesAll;

        Stop(Signals.Signal signal, boolean mayHaveSignal) {
            this.signal = signal;
            this.mayHaveSignal = mayHaveSignal;
        }
    }

    private ChildProcess(Process process, JobProcesses job) {
        this.process = process;
        this.job = job;
        this.scope = new StopScope(process.pid(), job::isInTree);
    }

    /**
     * Starts a command.
     *
     * @param environment added to this process's own
     * @param job which has no process yet
     * @throws CommandFailure if it can't be started
     */
    public static ChildProcess start(List<String> command, Map<String, String> environment, JobProcesses job) {
        Map<String, String> marked = new HashMap<>(environment);
        marked.putAll(job.environment());
        try {
            Process process = EncodedCommand.of(command, marked).inheritIO().start();
            job.setCommand(process.toHandle());
            return new ChildProcess(process, job);
        } catch (IOException e) {
            job.detach();
            String program = command.get(0);
            throw exists(program)
                    ? new CommandFailure(
                            ExitCode.CANNOT_EXECUTE, "'" + program + "' cannot be started: " + reason(e), e)
                    : new CommandFailure(ExitCode.COMMAND_NOT_FOUND, "there is no command '" + program + "'", e);
        }
    }

    /** Looks where the system does, since only the exception's text has the cause, and that differs between JDKs. */
    private static boolean exists(String program) {
        String file =
                PlatformFiles.IS_WINDOWS && !new File(program).getName().contains(".") ? program + ".exe" : program;
        if (file.contains("/") || file.contains(File.separator)) {
            return new File(file).exists();
        }
        String path = Objects.requireNonNullElse(System.getenv("PATH"), ":/bin:/usr/bin");
        return Stream.of(((PlatformFiles.IS_WINDOWS ? ".;" : "") + path).split(File.pathSeparator, -1))
                .anyMatch(directory -> new File(directory.isEmpty() ? "." : directory, file).isFile());
    }

    /** The system's words from "error: 13 (Permission denied)" or, on Windows, "error=5, Access is denied". */
    private static String reason(IOException e) {
        return String.valueOf(e.getMessage())
                .replaceFirst("^.*error=\\d+, ", "")
                .replaceFirst("^.*error: \\d+ \\((.*)\\)\\s*$", "$1");
    }

    public long pid() {
        return process.pid();
    }

    /** Passes a signal on to the command. The job's other processes get it only if they outlive the command. */
    public synchronized void forward(Signals.Signal signal) {
        if (isDetached) {
            return;
        }
        List<ProcessHandle> all = job.find();
        scope.onSignal(all);
        List<ProcessHandle> command = JobProcesses.running(List.of(process.toHandle()));
        if (stop == null && command.isEmpty()) {
            // The signal stopped the command before it was forwarded, so it was sent to the whole group.
            stop = new Stop(signal, signal.equals(TERM));
            for (ProcessHandle each : all) {
                if (needsTerm(each, signal)) {
                    stop.addressed.add(each);
                } else if (ProcessStates.handles(each, signal.name())) {
                    stop.signalled.add(each);
                }
            }
        } else {
            stop = new Stop(signal, command.stream().anyMatch(each -> ProcessStates.handles(each, signal.name())));
            stop.addressed.addAll(all);
            stop.addressesAll = !stop.mayHaveSignal;
            send(signal, command);
        }
    }

    private static void send(Signals.Signal signal, List<ProcessHandle> processes) {
        if (signal.name().equals("TERM")) {
            processes.forEach(ProcessHandle::destroy);
        } else if (!PlatformFiles.IS_WINDOWS) {
            // On Windows, Ctrl-C reaches all processes of the console, and nothing else sends SIGINT.
            interrupt(processes);
        }
    }

    /**
     * At a terminal, Ctrl-C has reached the processes already. A second SIGINT has another meaning for many programs,
     * so it is sent only without a terminal.
     */
    private static void interrupt(List<ProcessHandle> processes) {
        if (processes.isEmpty()) {
            return;
        }
        try {
            new ProcessBuilder("sh", "-c", "test -t 0 || kill -s INT " + ids(processes))
                    .inheritIO()
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            processes.forEach(ProcessHandle::destroy);
        }
    }

    private static String ids(List<ProcessHandle> processes) {
        return processes.stream().map(each -> Long.toString(each.pid())).collect(Collectors.joining(" "));
    }

    /** Waits for the command. Returns its exit code, or 128 plus the number of the signal that ended it. */
    public int await() throws InterruptedException {
        // A signal to the whole group may stop the command first, and then only an earlier search knows its
        // descendants. Most jobs start their workers at once, so the first searches come sooner.
        long pauseMillis = POLL_MILLIS;
        while (!process.waitFor(pauseMillis, TimeUnit.MILLISECONDS)) {
            job.follow();
            pauseMillis = Math.min(2 * pauseMillis, SEARCH_INTERVAL.toMillis());
        }
        return process.waitFor();
    }

    /**
     * After the command has exited, signals the job's other processes and waits for them. Like the command, they may
     * take any time. The daemons that {@link StopScope} spares are left alone.
     *
     * @param grace how long they get no signal from here if they may have one already
     * @param isCancelled ends the wait
     * @param onDelay gets the ids of the processes, once, if they take long
     */
    public void awaitSurvivors(Duration grace, BooleanSupplier isCancelled, Consumer<String> onDelay)
            throws InterruptedException {
        List<ProcessHandle> all = job.find();
        // The scope must see the tree as the command has left it.
        mustExit(all);
        // A signal to the whole group may stop the command before this JVM has handled its own copy.
        awaitExit(all, GROUP_SIGNAL_DELAY, scope::isToldToStop);
        long beganNanos = System.nanoTime();
        boolean isNoted = false;
        while (!isCancelled.getAsBoolean()) {
            List<ProcessHandle> survivors = signalSurvivors(beganNanos, grace);
            if (survivors.isEmpty()) {
                return;
            }
            if (!isNoted && hasPassed(beganNanos, NOTE_DELAY)) {
                isNoted = true;
                onDelay.accept(ids(survivors));
            }
            awaitExit(survivors, SEARCH_INTERVAL, isCancelled);
        }
    }

    private List<ProcessHandle> mustExit(List<ProcessHandle> all) {
        return scope.select(all, process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue()));
    }

    /** Sends the signals that are due, and returns the processes to wait for. If there are none, the job is over. */
    private synchronized List<ProcessHandle> signalSurvivors(long exitNanos, Duration grace) {
        List<ProcessHandle> survivors = mustExit(job.find());
        if (survivors.isEmpty()) {
            isDetached = true;
            job.detach();
        } else if (!isTerminating) {
            if (stop == null) {
                stop = new Stop(TERM, true);
                stop.addressed.addAll(survivors);
            }
            signalAddressed(survivors, hasPassed(exitNanos, grace));
            signalOrphans(survivors, grace);
        }
        return survivors;
    }

    private synchronized void signalAddressed(List<ProcessHandle> survivors, boolean isGraceOver) {
        if (stop.addressesAll) {
            stop.addressesAll = false;
            stop.addressed.addAll(survivors);
        }
        if (isGraceOver || !stop.mayHaveSignal) {
            Signals.Signal signal = stop.signal;
            Map<Boolean, List<ProcessHandle>> byNeed = survivors.stream()
                    .filter(stop.addressed::contains)
                    .filter(stop.signalled::add)
                    .collect(Collectors.partitioningBy(each -> needsTerm(each, signal)));
            send(TERM, byNeed.get(true));
            send(signal, byNeed.get(false));
        }
    }

    /** An orphan gets the grace period too, since its parent may have signalled it, or left a cleanup to it. */
    private synchronized void signalOrphans(List<ProcessHandle> survivors, Duration grace) {
        for (ProcessHandle each : survivors) {
            if (!stop.addressed.contains(each)
                    && each.parent().filter(survivors::contains).isEmpty()
                    && hasPassed(stop.orphanedNanos.computeIfAbsent(each, orphan -> System.nanoTime()), grace)
                    && stop.signalled.add(each)) {
                each.destroy();
            }
        }
    }

    /**
     * Whether a forwarded signal would never stop a survivor. A shell starts its background jobs with SIGINT ignored,
     * and neither Ctrl-C nor a signal to this process group reaches another group.
     */
    private static boolean needsTerm(ProcessHandle survivor, Signals.Signal signal) {
        return ProcessStates.isInAnotherGroup(survivor)
                || (signal.name().equals("INT") && ProcessStates.mayIgnoreInterrupt(survivor));
    }

    /** Terminates the job. The caller must be the shutdown hook that the signal has started. */
    public void stopAfterHangUp(Duration grace) {
        terminate(grace, () -> false, scope::onSignal);
    }

    /**
     * Terminates the whole job, and spares no daemon.
     *
     * @param isOverdue cuts the grace period short
     */
    public void stopAfterLoss(Duration grace, BooleanSupplier isOverdue) {
        terminate(grace, isOverdue, all -> scope.onLockLost());
    }

    /**
     * Sends SIGTERM to all processes of the job, and SIGKILL to those that must exit and outlast the grace period.
     * Returns when they have exited.
     *
     * @param cause tells the scope why, and gets the processes that run before the signal
     */
    private void terminate(Duration grace, BooleanSupplier isOverdue, Consumer<List<ProcessHandle>> cause) {
        List<ProcessHandle> remaining;
        synchronized (this) {
            if (isDetached) {
                return;
            }
            remaining = job.find();
            cause.accept(remaining);
            if (!isTerminating) {
                isTerminating = true;
                send(TERM, remaining);
            }
        }
        long beganNanos = System.nanoTime();
        BooleanSupplier mustKill = () -> hasPassed(beganNanos, grace) || isOverdue.getAsBoolean();
        try {
            while (!remaining.isEmpty()) {
                awaitExit(remaining, SEARCH_INTERVAL, mustKill);
                if (mustKill.getAsBoolean()) {
                    break;
                }
                remaining = mustExit(job.find());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        job.kill(this::mustExit);
    }

    /** Kills the job, unless {@link #awaitSurvivors} has found it to be over. */
    @Override
    public synchronized void close() {
        if (!isDetached) {
            job.kill(all -> all);
        }
    }

    /** It polls, since onExit needs a thread for each process, and the command may have left none. */
    private static void awaitExit(List<ProcessHandle> processes, Duration timeout, BooleanSupplier isCancelled)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (!isCancelled.getAsBoolean()
                && !hasPassed(beganNanos, timeout)
                && processes.stream().anyMatch(JobProcesses::isRunning)) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static boolean hasPassed(long beganNanos, Duration time) {
        return Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(time) >= 0;
    }
}
