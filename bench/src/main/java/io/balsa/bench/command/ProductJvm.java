package io.balsa.bench.command;

import io.balsa.bench.Turns;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.util.FileUtils;

/** The harness's end of a JVM that runs {@link Turns}. It is started by its first turn. */
final class ProductJvm {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final List<String> command;
    private final Path log;
    private Process process;
    private ObjectOutputStream output;
    private ObjectInputStream input;

    /** @param java the program and its flags */
    ProductJvm(List<String> java, Path log) {
        this.command = new ArrayList<>(java);
        this.log = log;
    }

    private void start() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            command.addAll(List.of(Turns.class.getName(), String.valueOf(server.getLocalPort())));
            // Its standard input stays a pipe, whose end tells it that this JVM has died.
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            // A JVM that rejects its flags never connects.
            var unused = process.onExit().thenRun(() -> FileUtils.safelyClose(server));
            Socket socket = server.accept();
            socket.setTcpNoDelay(true);
            output = new ObjectOutputStream(socket.getOutputStream());
            input = new ObjectInputStream(socket.getInputStream());
        }
    }

    /**
     * Runs one iteration, and returns the trial's result if it was the last.
     *
     * @param message JMH's options to start and warm up a trial, and then {@link Turns#YOUR_TURN}
     */
    Optional<RunResult> turn(Object message) throws RunnerException {
        try {
            if (process == null) {
                start();
            }
            output.writeObject(message);
            Object reply = input.readObject();
            if (reply instanceof RunnerException failure) {
                throw failure;
            }
            return reply instanceof RunResult result ? Optional.of(result) : Optional.empty();
        } catch (IOException | ClassNotFoundException e) {
            throw new RunnerException("lost the JVM that writes to " + log + ": " + e, e);
        }
    }

    /** Waits until it has stopped its servers and exited. */
    void close() {
        FileUtils.safelyClose(input);
        try {
            if (process != null && !process.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
