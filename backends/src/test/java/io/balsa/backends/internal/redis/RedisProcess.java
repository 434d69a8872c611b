package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.TestServers;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.RedisURI;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A Redis server that confirms a write only when it is on disk. It keeps its port after restarts. It never outlives this JVM: a
 * shell waits for the end of its input, which this JVM holds open, and then kills the server.
 */
public final class RedisProcess implements AutoCloseable {
    private static final String SHELL = "\"$@\" & read -r unused; kill -KILL $!; wait";
    private static final long PATIENCE_SECONDS = TestTimeouts.DEFAULT_SECONDS;

    private final Path program = TestServers.require("redis-server");
    private final Path directory;
    private final List<String> options;
    private final int port = LocalPorts.free();
    private Process shell;

    /**
     * @param directory of its own
     * @param options further ones for its command line
     */
    public RedisProcess(Path directory, String... options) {
        this.directory = directory;
        this.options = List.of(options);
    }

    /** A sentinel with this configuration, in which it also stores its state. */
    public static RedisProcess sentinel(Path directory, String... configuration) {
        try {
            Files.write(Files.createDirectories(directory).resolve("sentinel.conf"), List.of(configuration));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new RedisProcess(directory, "--appendonly", "no", "--sentinel");
    }

    /** Starts it, with what it has on disk. */
    public RedisProcess start() {
        try {
            Files.createDirectories(directory);
            List<String> command = new ArrayList<>(List.of(
                    "sh",
                    "-c",
                    SHELL,
                    "sh",
                    program.toString(),
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    Integer.toString(port),
                    "--dir",
                    directory.toString(),
                    "--save",
                    "",
                    "--appendonly",
                    "yes",
                    "--appendfsync",
                    "always",
                    // Otherwise a replica waits 5 s for others to join it.
                    "--repl-diskless-sync-delay",
                    "0"));
            command.addAll(options);
            if (options.contains("--sentinel")) {
                command.add(
                        command.indexOf("--bind"),
                        directory.resolve("sentinel.conf").toString());
            }
            shell = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("redis.log").toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Awaitility.await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(this::serves);
        return this;
    }

    private boolean serves() throws IOException {
        if (!shell.isAlive()) {
            throw new IllegalStateException("redis-server ended: " + Files.readString(directory.resolve("redis.log")));
        }
        try {
            return "+PONG".equals(ask("PING"));
        } catch (IOException e) {
            return false;
        }
    }

    /** The first line of the response. */
    public String ask(String command) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            return in.readLine();
        }
    }

    /** Runs a command for which the client has no method. */
    public void command(String command) {
        try {
            String answer = ask(command);
            if (!"+OK".equals(answer)) {
                throw new IllegalStateException(command + ": " + answer);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return port;
    }

    public RedisURI uri() {
        return RedisURI.create("127.0.0.1", port);
    }

    /** Kills it without a message to its clients. */
    public void kill() {
        if (shell == null) {
            return;
        }
        try {
            shell.getOutputStream().close();
            if (!shell.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("redis-server of port " + port + " does not end");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while redis-server of port " + port + " ends", e);
        }
        shell = null;
    }

    /** Pauses the process with its connections open, or continues it. */
    public void pause(boolean paused) {
        List<ProcessHandle> servers = shell.toHandle().descendants().toList();
        try {
            for (ProcessHandle server : servers) {
                new ProcessBuilder("kill", paused ? "-STOP" : "-CONT", Long.toString(server.pid()))
                        .inheritIO()
                        .start()
                        .waitFor();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a signal was sent", e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
