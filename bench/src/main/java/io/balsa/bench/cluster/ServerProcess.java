package io.balsa.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A server that runs as a process of its own and never outlives this JVM, even if that is killed. A shell waits for the end of its
 * input, which this JVM holds open, and then kills the server. A line of input names another signal to send.
 */
public final class ServerProcess implements AutoCloseable {
    /** Ctrl-C and a closed terminal signal the shell too, which must stay until it has killed the server. */
    private static final String SHELL =
            "\"$@\" & trap '' INT HUP TERM; read -r signal; kill -s \"${signal:-KILL}\" $!; wait";

    /**
     * A background job leads no process group, so {@code setsid} does not fork, and the shell above knows the right
     * process.
     */
    static final String IN_OWN_SESSION = "command -v setsid >/dev/null && exec setsid \"$@\"; exec \"$@\"";

    private static final long END_SECONDS = 30;

    private final Process shell;
    private final List<String> command;
    private final Path log;

    private ServerProcess(Process shell, List<String> command, Path log) {
        this.shell = shell;
        this.command = command;
        this.log = log;
    }

    /**
     * Starts a server.
     *
     * @param log takes all that it prints
     */
    public static ServerProcess start(List<String> command, Path log) throws IOException {
        List<String> wrapped = new ArrayList<>(List.of("sh", "-c", SHELL, "sh"));
        wrapped.addAll(command);
        return new ServerProcess(
                new ProcessBuilder(wrapped)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                command,
                log);
    }

    /**
     * Like {@link #start}, in a session of its own if {@code setsid} is installed. Linux's autogroup feature gives each
     * session an equal share of the CPUs, however many threads it has.
     */
    public static ServerProcess startInOwnSession(List<String> command, Path log) throws IOException {
        List<String> wrapped = new ArrayList<>(List.of("sh", "-c", IN_OWN_SESSION, "sh"));
        wrapped.addAll(command);
        return start(wrapped, log);
    }

    /** The command for a JVM with the class path of this one. */
    public static List<String> java(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.concat(Stream.of(java, "-cp", System.getProperty("java.class.path")), Stream.of(arguments))
                .toList();
    }

    /** The processes below the shell. */
    List<ProcessHandle> processes() {
        return shell.toHandle().descendants().toList();
    }

    /** What it printed. */
    public String output() throws IOException {
        return Files.readString(log);
    }

    /** Sends a signal such as {@code TERM}, and waits until the server has exited. */
    public void stop(String signal) throws IOException {
        shell.getOutputStream().write((signal + "\n").getBytes(StandardCharsets.US_ASCII));
        close();
    }

    /** Suspends the server. Its sockets stay open until it is killed. */
    public void freeze() throws IOException, InterruptedException {
        List<String> kill = new ArrayList<>(List.of("sh", "-c", "kill -s STOP \"$@\"", "sh"));
        processes().forEach(process -> kill.add(String.valueOf(process.pid())));
        if (new ProcessBuilder(kill).start().waitFor() != 0) {
            throw new IllegalStateException("the server of " + log + " has exited, so it can't be frozen");
        }
    }

    /** Runs the same command again. */
    public ServerProcess restart() throws IOException {
        return start(command, log);
    }

    /** Kills it and waits until it has ended; what it held is durable, or worth nothing. */
    @Override
    public void close() throws IOException {
        try {
            shell.getOutputStream().close();
            if (!shell.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                // It may have ignored the signal of stop().
                processes().forEach(ProcessHandle::destroyForcibly);
                throw new IllegalStateException("the server of " + log + " does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the server of " + log + " ends", e);
        }
    }
}
