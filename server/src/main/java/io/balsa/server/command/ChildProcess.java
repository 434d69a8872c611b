package io.balsa.server.command;

import io.balsa.raft.files.PlatformFiles;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A command that uses the input and output of this process, and can be ended together with its descendants. */
final class ChildProcess {
    private static final long POLL_MILLIS = 20;
    private static final long POLLS_BEFORE_NOTE = 2_000 / POLL_MILLIS;
    private static final long SIGNAL_POLLS = 500 / POLL_MILLIS;
    private static final long SCAN_MILLIS = 500;

    private final Process process;

    /**
     * The descendants at the last scan. A signal to the whole process group, as from Ctrl-C or systemd, may end the
     * command before {@link #forward} runs, and then the system no longer knows them as its descendants.
     */
    private volatile List<ProcessHandle> lastSeen = List.of();

    /** The processes that the command had when it was told to stop; empty until then. Guarded by this. */
    private final Set<ProcessHandle> stopping = new LinkedHashSet<>();

    /** Those of them that it had at the last signal. Later ones may be their cleanup, and get none. Guarded by this. */
    private List<ProcessHandle> addressed = List.of();

    /** The forwarded signal that the survivors of the command have not got yet, or null. Guarded by this. */
    private Signals.Signal forSurvivors;

    /**
     * Whether that signal ended the command before it was forwarded, so that it was sent to all processes. A second one
     * would abort the cleanup of many programs. Guarded by this.
     */
    private boolean hasReachedAll;

    /** Whether the survivors may have that signal already, from the command or from systemd. Guarded by this. */
    private boolean mayHaveSignal;

    private ChildProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts a command.
     *
     * @param environment added to this process's own
     * @throws CommandFailure if it can't be started
     */
    static ChildProcess start(List<String> command, Map<String, String> environment) {
        ProcessBuilder builder = EncodedCommand.of(command, environment).inheritIO();
        try {
            return new ChildProcess(builder.start());
        } catch (IOException e) {
            String program = command.get(0);
            boolean found = program.contains("/") && Files.exists(Path.of(program));
            // The message ends like: error=2, No such file or directory
            boolean missing = String.valueOf(e.getMessage()).contains("error=2,");
            throw missing && !found
                    ? new CommandFailure(ExitCode.COMMAND_NOT_FOUND, "there is no command '" + program + "'", e)
                    : new CommandFailure(
                            ExitCode.CANNOT_EXECUTE, "'" + program + "' cannot be started: " + reason(e), e);
        }
    }

    private static String reason(IOException e) {
        return String.valueOf(e.getMessage()).replaceFirst("^.*error=\\d+, ", "");
    }

    long pid() {
        return process.pid();
    }

    /** Passes a signal on to the command. Its descendants get it only if they outlive the command. */
    synchronized void forward(Signals.Signal signal) {
        boolean isFirst = stopping.isEmpty();
        stopping.addAll(tree());
        stopping.addAll(lastSeen);
        addressed = List.copyOf(stopping);
        List<ProcessHandle> command = running(List.of(process.toHandle()));
        forSurvivors = signal;
        hasReachedAll = isFirst && command.isEmpty();
        mayHaveSignal = (hasReachedAll && signal.name().equals("TERM"))
                || command.stream().anyMatch(each -> ProcessStates.handles(each, signal.name()));
        send(signal, command);
        notifyAll();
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
    int await() throws InterruptedException {
        while (!process.waitFor(SCAN_MILLIS, TimeUnit.MILLISECONDS)) {
            List<ProcessHandle> seen = process.descendants().toList();
            if (process.isAlive()) {
                lastSeen = seen;
            }
        }
        return process.exitValue();
    }

    /**
     * After the command has exited, waits for the processes that it had when it was told to stop, and passes the signal
     * on to them. Like the command, they may take any time. If it was never told to stop, its processes are left alone.
     *
     * @param grace how long they get no signal from here if they may have one already
     * @param isCancelled ends the wait
     * @param onDelay gets the ids of the processes, once, if they take long
     */
    void awaitSurvivors(Duration grace, BooleanSupplier isCancelled, Consumer<String> onDelay)
            throws InterruptedException {
        awaitSignalOfGroup();
        long beganNanos = System.nanoTime();
        for (long polls = 0; !isCancelled.getAsBoolean(); polls++) {
            List<ProcessHandle> survivors = signalSurvivors(
                    Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(grace) >= 0);
            if (survivors.isEmpty()) {
                return;
            }
            if (polls == POLLS_BEFORE_NOTE) {
                onDelay.accept(ids(survivors));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** A signal to the whole process group may end the command before this JVM has handled its own copy. */
    private synchronized void awaitSignalOfGroup() throws InterruptedException {
        for (long polls = 0;
                polls < SIGNAL_POLLS && stopping.isEmpty() && !running(lastSeen).isEmpty();
                polls++) {
            wait(POLL_MILLIS);
        }
    }

    /** Returns the processes that were told to stop and still run. They get each forwarded signal once. */
    private synchronized List<ProcessHandle> signalSurvivors(boolean isGraceOver) {
        if (forSurvivors != null && (isGraceOver || !mayHaveSignal)) {
            stopping.addAll(tree());
            Map<Boolean, List<ProcessHandle>> byNeed =
                    running(withLaterSteps(addressed)).stream().collect(Collectors.partitioningBy(this::needsTerm));
            byNeed.get(true).forEach(ProcessHandle::destroy);
            if (!hasReachedAll) {
                send(forSurvivors, byNeed.get(false));
            }
            forSurvivors = null;
        }
        return running(stopping);
    }

    /** Adds the children of the processes without a handler, which run no cleanup and would leave them behind. */
    private static Set<ProcessHandle> withLaterSteps(List<ProcessHandle> processes) {
        Set<ProcessHandle> all = new LinkedHashSet<>(processes);
        Queue<ProcessHandle> unvisited = new ArrayDeque<>(all);
        for (ProcessHandle next = unvisited.poll(); next != null; next = unvisited.poll()) {
            if (next.isAlive() && !ProcessStates.handles(next, "TERM")) {
                next.children().filter(all::add).forEach(unvisited::add);
            }
        }
        return all;
    }

    /**
     * Whether the forwarded signal would never stop a survivor. A shell starts its background jobs with SIGINT ignored,
     * and neither Ctrl-C nor a signal to this process group reaches another group.
     */
    private synchronized boolean needsTerm(ProcessHandle survivor) {
        return ProcessStates.isInAnotherGroup(survivor)
                || (forSurvivors.name().equals("INT") && ProcessStates.mayIgnoreInterrupt(survivor));
    }

    /**
     * Ends the command and its descendants with SIGTERM, and with SIGKILL those that are still there later. Returns when this is
     * done. A descendant whose parent exited before any signal is not found. A process group would include it, but
     * would take the terminal away from all of them.
     */
    void endTree(Duration grace) {
        List<ProcessHandle> tree = stopTree();
        tree.forEach(ProcessHandle::destroy);
        long beganNanos = System.nanoTime();
        try {
            // It polls, since onExit needs a thread for each process, and the command may have left none.
            while (!running(tree).isEmpty()) {
                if (Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(grace) >= 0) {
                    killForcibly();
                    return;
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            killForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private void killForcibly() {
        // Includes processes that were started in the meantime.
        stopTree().forEach(ProcessHandle::destroyForcibly);
    }

    private synchronized List<ProcessHandle> stopTree() {
        stopping.addAll(tree());
        return List.copyOf(stopping);
    }

    /** The command and the processes that were told to stop, each before its current descendants. */
    private synchronized Set<ProcessHandle> tree() {
        List<ProcessHandle> roots = new ArrayList<>(List.of(process.toHandle()));
        roots.addAll(running(stopping));
        Set<ProcessHandle> tree = new LinkedHashSet<>();
        for (ProcessHandle root : roots) {
            // The id of a process that has exited may belong to another one by now.
            if (tree.add(root) && root.isAlive()) {
                root.descendants().forEach(tree::add);
            }
        }
        return tree;
    }

    /** Java counts a zombie as alive, and the first process of a container may never reap it. */
    private static List<ProcessHandle> running(Collection<ProcessHandle> processes) {
        return processes.stream()
                .filter(each -> each.isAlive() && !ProcessStates.isZombie(each.pid()))
                .toList();
    }
}
