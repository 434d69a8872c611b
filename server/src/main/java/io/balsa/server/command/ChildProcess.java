package io.balsa.server.command;

import io.balsa.raft.files.PlatformFiles;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A command that uses the input and output of this process, and can be ended together with its descendants. */
final class ChildProcess {
    private static final long POLL_MILLIS = 20;

    private final Process process;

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

    /** Passes a signal on to the command. */
    void forward(Signals.Signal signal) {
        if (signal.name().equals("TERM")) {
            process.destroy();
        } else if (!PlatformFiles.IS_WINDOWS) {
            // On Windows, Ctrl-C reaches all processes of the console, and nothing else sends SIGINT.
            forwardInterrupt();
        }
    }

    /**
     * At a terminal, Ctrl-C has reached the command already. A second SIGINT has another meaning for many programs, so it is sent
     * only without a terminal.
     */
    private void forwardInterrupt() {
        try {
            new ProcessBuilder("sh", "-c", "test -t 0 || kill -s INT " + process.pid())
                    .inheritIO()
                    .start();
        } catch (IOException e) {
            process.destroy();
        }
    }

    /** Waits for the end. Returns the exit code, or 128 plus the number of the signal that ended the command. */
    int await() throws InterruptedException {
        return process.waitFor();
    }

    /**
     * Ends the command and its descendants with SIGTERM, and with SIGKILL those that are still there later. Returns when this is
     * done. A descendant whose parent has ended is not found. A process group would include it, but would take the terminal away
     * from all of them.
     */
    void endTree(Duration grace) {
        List<ProcessHandle> tree = tree();
        tree.forEach(ProcessHandle::destroy);
        long beganNanos = System.nanoTime();
        try {
            // It polls, since onExit needs a thread for each process, and the command may have left none.
            while (tree.stream().anyMatch(ProcessHandle::isAlive)) {
                if (Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(grace) >= 0) {
                    killForcibly(tree);
                    return;
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            killForcibly(tree);
            Thread.currentThread().interrupt();
        }
    }

    private void killForcibly(List<ProcessHandle> tree) {
        // Includes processes that were started in the meantime.
        tree().forEach(ProcessHandle::destroyForcibly);
        tree.forEach(ProcessHandle::destroyForcibly);
    }

    private List<ProcessHandle> tree() {
        List<ProcessHandle> tree = new ArrayList<>(process.descendants().toList());
        tree.add(0, process.toHandle());
        return tree;
    }
}
