package io.balsa.server.demo;

import io.balsa.server.base.ExitCode;
import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.terminal.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The processes of a demo, with their files below one directory. Closing it ends them all and deletes the files. A shutdown hook does the same if
 * a signal ends the demo, perhaps at the same time. Thread-safe.
 */
final class DemoProcesses implements AutoCloseable {
    private static final int LOG_TAIL_LINES = 15;

    private final TemporaryDirectory directory;
    // Guarded by this, as is the flag.
    private final Map<String, Process> processes = new TreeMap<>();
    private boolean isClosed;

    private DemoProcesses(TemporaryDirectory directory) {
        this.directory = directory;
    }

    /** What a demo does with its processes. */
    interface Demonstration {
        DemoReport run(DemoProcesses processes) throws IOException, InterruptedException;
    }

    /**
     * Runs a demo, and prints its report, or what has failed.
     *
     * @param passed the last line if all checks hold
     * @return the exit code
     */
    static int run(Terminal terminal, String passed, Demonstration demo) throws IOException, InterruptedException {
        try (DemoProcesses processes = new DemoProcesses(TemporaryDirectory.create("demo"))) {
            Runtime.getRuntime().addShutdownHook(new Thread(processes::close, "demo-cleaner"));
            try {
                DemoReport report = demo.run(processes);
                terminal.line("");
                report.lines(terminal.width()).forEach(terminal::line);
                terminal.line("");
                if (report.holds()) {
                    terminal.line(passed);
                    return ExitCode.OK.code();
                }
                terminal.line("A check failed. The nodes' last lines:");
            } catch (DemoFailure e) {
                terminal.line("The demo failed: " + e.getMessage());
            }
            terminal.line(processes.logTails());
            return ExitCode.CHECK_FAILED.code();
        } finally {
            terminal.clear();
        }
    }

    Path directory() {
        return directory.path();
    }

    /** Starts a process, for the first time or again. Its standard error goes to its log. */
    synchronized Process start(String name, List<String> command) {
        if (isClosed) {
            throw new DemoFailure("it was ended");
        }
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(
                            ProcessBuilder.Redirect.appendTo(logFile(name).toFile()))
                    .start();
            processes.put(name, process);
            return process;
        } catch (IOException e) {
            throw new DemoFailure("node " + name + " could not be started: " + e.getMessage(), e);
        }
    }

    private Path logFile(String name) {
        return directory().resolve(name + ".log");
    }

    /** Ends a process at once, as {@code kill -9} does. */
    synchronized void kill(String name) {
        processes.get(name).destroyForcibly().onExit().join();
    }

    /** Fails if a process has ended by itself. */
    synchronized void requireAlive(String name) {
        Process process = processes.get(name);
        if (!isClosed && !process.isAlive()) {
            throw new DemoFailure("node " + name + " ended with exit code " + process.exitValue());
        }
    }

    /** The last lines that each process logged. */
    private synchronized String logTails() {
        List<String> tails = new ArrayList<>();
        for (String name : processes.keySet()) {
            tails.add("--- " + name);
            try {
                List<String> log = Files.readAllLines(logFile(name), StandardCharsets.UTF_8);
                tails.addAll(log.subList(Math.max(0, log.size() - LOG_TAIL_LINES), log.size()));
            } catch (IOException e) {
                tails.add("no log");
            }
        }
        return String.join("\n", tails);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
        try {
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException("could not delete " + directory(), e);
        }
    }
}
