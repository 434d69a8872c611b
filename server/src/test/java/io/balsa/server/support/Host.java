package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The machine of the tests: runs commands, and checks what the machine allows. */
public final class Host {
    private Host() {}

    /** The exit code and the output of a command. */
    public record Result(int exitCode, String output) {
        boolean isSuccess() {
            return exitCode == 0;
        }
    }

    /**
     * Skips the test with a reason if the machine does not allow it. In continuous integration, marked by the environment
     * variable {@code CI}, the test fails instead, since that machine must allow everything.
     */
    static void require(boolean condition, String reason) {
        if (System.getenv("CI") != null) {
            assertThat(condition).as(reason).isTrue();
        }
        assumeTrue(condition, reason);
    }

    /** Like {@link #require}, if there is no such command. */
    public static void requireCommand(String command) {
        require(has(command), "there is no " + command);
    }

    /** Runs a command to its end. */
    public static Result run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor(JarProcess.PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                    .as("%s ends", command)
                    .isTrue();
            return new Result(process.exitValue(), output);
        } catch (IOException e) {
            return new Result(-1, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Whether a command with this name exists. */
    static boolean has(String command) {
        return run(List.of("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; command -v " + command))
                .isSuccess();
    }

    /** Whether a command exists and succeeds. */
    public static boolean succeeds(String... command) {
        return run(List.of(command)).isSuccess();
    }

    /** Skips the test if a command fails, such as one that prints a version. */
    public static void requireSuccess(String reason, String... command) {
        require(run(List.of(command)).isSuccess(), reason);
    }

    /** Skips the test if another user than root runs it. */
    public static void requireRoot(String reason) {
        require(isRoot(), reason);
    }

    static boolean isRoot() {
        return run(List.of("id", "-u")).output().strip().equals("0");
    }

    /** Starts a command without waiting for its end. */
    static Process start(List<String> command) {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
