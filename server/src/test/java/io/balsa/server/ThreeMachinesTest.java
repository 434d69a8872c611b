package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.LoopbackHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs README's example in three JVMs that start one after the other. */
@Tag("slow")
@Tag("processes")
class ThreeMachinesTest {
    private static final int PORT = 7101;

    /**
     * The number of failed attempts before the next machine starts. They take some 9 s, since the pauses between them grow to
     * half a second. That is longer than the timeout of a request, 5 s, so the application must wait for longer than one request.
     */
    private static final long MANY_ATTEMPTS = 16;

    private static final Pattern REFUSED =
            Pattern.compile("node n\\d at app-\\d:7101 \\(connection refused; (\\d+) attempts\\)");

    @TempDir
    private Path directory;

    private final List<Machine> machines = new ArrayList<>();

    /** The program of each machine. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            EmbeddingExample.embed(
                    arguments[0],
                    (order, token) -> System.out.println("wrote " + order + " with token " + token),
                    "order-of-" + arguments[0],
                    Program::awaitEndOfInput);
        }

        private static void awaitEndOfInput() {
            try {
                System.in.readAllBytes();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private record Machine(String id, Process process, Path output) {
        void awaitLine(Predicate<String> isIt) {
            await(id + " prints the line")
                    .atMost(JarProcess.PATIENCE)
                    .failFast(() -> assertThat(process.isAlive())
                            .as("%s goes on; it printed%n%s", id, printed())
                            .isTrue())
                    .until(() -> printed().lines().anyMatch(isIt));
        }

        private String printed() {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private Machine start(String id, Path hosts) throws IOException {
        Path own = Files.createDirectory(directory.resolve(id));
        Files.copy(directory.resolve("cluster.key"), own.resolve("cluster.key"));
        Path output = own.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        JarProcess.java(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        id)
                .directory(own.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("BALSA_LOG_LEVEL", "info");
        Machine machine = new Machine(id, builder.start(), output);
        machines.add(machine);
        return machine;
    }

    @AfterEach
    void endAll() {
        machines.forEach(machine -> machine.process().destroyForcibly().onExit().join());
    }

    private static boolean saysThatPeersRefuse(String line, int peers) {
        Matcher refused = REFUSED.matcher(line);
        int found = 0;
        while (refused.find()) {
            found += Long.parseLong(refused.group(1)) >= MANY_ATTEMPTS ? 1 : 0;
        }
        return line.contains("is not ready yet") && found == peers;
    }

    @Test
    void mayStartMinutesApart() throws Exception {
        Path hosts = LoopbackHosts.write(directory.resolve("hosts"), PORT, List.of("app-1", "app-2", "app-3"));
        Cli.run("key", "create", directory.resolve("cluster.key").toString()).succeeded();
        Machine first = start("n1", hosts);
        first.awaitLine(line -> saysThatPeersRefuse(line, 2));
        start("n2", hosts);
        start("n3", hosts);
        for (Machine machine : machines) {
            machine.awaitLine(line -> line.startsWith("wrote order-of-" + machine.id() + " with token "));
        }
        for (Machine machine : machines) {
            machine.process().getOutputStream().close();
            assertThat(machine.process().waitFor(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(machine.process().exitValue()).as(machine.printed()).isZero();
        }
    }
}
