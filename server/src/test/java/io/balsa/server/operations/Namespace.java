package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;

/** Namespaces of Linux that last as long as their first process, which also ends with the JVM. */
final class Namespace implements AutoCloseable {
    private final Process holder;
    private final long pid;

    private Namespace(Process holder, long pid) {
        this.holder = holder;
        this.pid = pid;
    }

    /** A network that has only loopback addresses. */
    static Namespace network() throws IOException {
        return make(List.of(
                "unshare",
                "--net",
                "--fork",
                "--kill-child",
                "bash",
                "-c",
                "ip link set lo up && read -r pid _ </proc/self/stat && echo $pid && exec cat"));
    }

    /**
     * Starts the first process.
     *
     * @param command prints the number of the first process when the namespaces are ready, and ends when its standard input ends
     */
    static Namespace make(List<String> command) throws IOException {
        Process holder = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader printed = holder.inputReader();
        String line = printed.readLine();
        if (line == null || !line.matches("\\d+")) {
            holder.destroyForcibly();
            assertThat(line).as("the first process of %s", command).matches("\\d+");
        }
        return new Namespace(holder, Long.parseLong(line));
    }

    /** The words that run a command in the network of this namespace. */
    List<String> enter() {
        return List.of("nsenter", "--net=/proc/" + pid + "/ns/net");
    }

    /** The number of the first process. */
    long pid() {
        return pid;
    }

    @Override
    public void close() {
        holder.destroyForcibly().onExit().join();
    }
}
