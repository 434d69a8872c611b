package io.balsa.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The processes of an example, and a temporary directory where they run. When the example ends, by Ctrl-C too, the processes are killed and
 * the directory is deleted. Thread-safe.
 */
public final class Sandbox {
    private static final int MAX_TRIES = 1_000;

    private final Path directory = Files.createTempDirectory("balsa-example-");
    // Guarded by this.
    private final List<Process> processes = new ArrayList<>();
    private boolean isClosing;

    public Sandbox() throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::clean));
    }

    public Path directory() {
        return directory;
    }

    /**
     * Starts a JVM in the directory.
     *
     * @param settings the environment and the output of the process. The command is replaced
     * @param arguments of the JVM
     */
    public synchronized Process startJava(ProcessBuilder settings, List<String> arguments) throws IOException {
        if (isClosing) {
            throw new IllegalStateException("the example was stopped");
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // For less than a minute, the optimizing compiler would take more time than it saves.
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(arguments);
        Process process =
                settings.command(command).directory(directory.toFile()).start();
        processes.add(process);
        return process;
    }

    /** Whether the example is ending. Its processes then end too. */
    public synchronized boolean isClosing() {
        return isClosing;
    }

    /** Addresses of this machine where nothing listens. */
    public static List<String> freeAddresses(int count) throws IOException {
        return freePorts(count).stream().map(port -> "localhost:" + port).toList();
    }

    /**
     * Different ports where nothing listens. They are below those that systems give to outgoing connections, which
     * could otherwise take the port of a process that restarts.
     */
    public static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new Random()
                .ints(MAX_TRIES, 2_000, 12_000)
                .distinct()
                .filter(Sandbox::isFree)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new IOException("this machine has no " + count + " free ports from 2000 to 11999");
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    private synchronized void clean() {
        isClosing = true;
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
