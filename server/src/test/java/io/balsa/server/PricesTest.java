package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Repository;
import io.balsa.testrules.TestTimeouts;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the replicated map of docs/reference/byte-states.md on three JVMs of this machine. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
@Tag("processes")
@Tag("full")
class PricesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Member> members = new TreeMap<>();

    @TempDir
    Path directory;

    /** One of the JVMs, with its console. */
    private record Member(Process process, Writer input, BufferedReader output) {
        void type(String word) throws IOException {
            input.write(word + "\n");
            input.flush();
        }

        /** No other output begins like this. */
        String answer() throws IOException {
            String line = output.readLine();
            while (line != null && !line.matches("tea=[0-9.]+|null")) {
                line = output.readLine();
            }
            return line;
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    @BeforeEach
    void compileWithAddressesOfThisMachine() throws IOException {
        String source = Files.readString(Repository.file("server/src/test/java/io/balsa/server/Prices.java"));
        for (int i = 1; i <= IDS.size(); i++) {
            int port = LocalPorts.free();
            ports.put("n" + i, port);
            source = source.replace("10.0.0." + i + ":7101", "127.0.0.1:" + port);
        }
        Cli.run("key", "create", directory.resolve("cluster.key").toString()).succeeded();
        Path copy = Files.writeString(directory.resolve("Prices.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", directory.toString(), copy.toString()))
                .isZero();
    }

    @AfterEach
    void killAll() {
        members.values().forEach(Member::kill);
    }

    private void start(String id) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                "io.balsa.server.Prices",
                id));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        members.put(id, new Member(process, process.outputWriter(StandardCharsets.UTF_8), process.inputReader()));
    }

    private String leader() {
        String addresses =
                ports.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return Awaitility.await()
                .atMost(TestTimeouts.DEFAULT)
                .ignoreExceptions()
                .until(
                        () -> (String) Cli.runAt(
                                        addresses,
                                        "status",
                                        "--output=json",
                                        "--cluster-key=" + directory.resolve("cluster.key"))
                                .json()
                                .get("leader"),
                        leader ->
                                leader != null && members.get(leader).process().isAlive());
    }

    @Test
    void itGoesOnWhenItsLeaderIsKilled() throws Exception {
        for (String id : IDS) {
            start(id);
        }
        Member first = members.get("n1");
        first.type("tea=3.20");
        first.type("tea");
        assertThat(first.answer()).isEqualTo("tea=3.20");

        String leader = leader();
        members.get(leader).kill();
        List<String> others = IDS.stream().filter(id -> !id.equals(leader)).toList();
        // A command that was on its way to the old leader would have an unknown outcome, which ends the example.
        assertThat(leader()).isIn(others);
        Member second = members.get(others.get(0));
        second.type("tea=4.10");
        second.type("tea");
        assertThat(second.answer()).isEqualTo("tea=4.10");
        Member third = members.get(others.get(1));
        third.type("tea");
        assertThat(third.answer()).isEqualTo("tea=4.10");

        start(leader);
        members.get(leader).type("tea");
        assertThat(members.get(leader).answer()).isEqualTo("tea=4.10");
    }
}
