package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Manifests;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each kind of node starts from the text of the manual or a shipped file, as a cluster of one. On another host, a
 * {@link Visitor} without the key reads and changes nothing. Both hosts are network namespaces with only one link,
 * between them.
 */
@Tag("processes")
@Tag("full")
class StrangerIT {
    @SuppressWarnings("InlineFormatString")
    private static final String PROGRAM =
            """
            import io.balsa.raft.*;
            import io.balsa.raft.tls.TlsOptions;
            import io.balsa.statemachine.node.CoordinationNode;
            import java.io.*;
            import java.nio.file.Path;
            import java.util.List;

            public class Prices implements ReplicatedState {
                public byte[] apply(byte[] command) { System.out.println("applied"); return command; }
                public void writeState(DataOutput out) {}
                public void readState(DataInput in) {}

                public static void main(String[] args) throws Exception {
                    String id = args[0];
                    var node = %s
                    System.out.println("ready:");
                    Thread.currentThread().join();
                }
            }
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private Namespace server;

    @AutoClose
    private Namespace otherHost;

    private Path key;

    @BeforeEach
    void connectTwoHosts() throws IOException {
        Machine.require();
        Host.requireCommand("curl");
        server = Namespace.network();
        otherHost = Namespace.network();
        run(server, "ip link add eth0 type veth peer name eth0 netns " + otherHost.pid());
        run(server, "ip address add " + Visitor.NODE + "/24 dev eth0 && ip link set eth0 up");
        run(otherHost, "ip address add 10.0.0.99/24 dev eth0 && ip link set eth0 up");
        Files.writeString(
                directory.resolve("hosts"),
                "127.0.0.1 localhost\n" + Visitor.NODE
                        + " balsa-1.example.com balsa-1.balsa balsa-1.balsa.team.svc app-1\n");
        key = directory.resolve("cluster.key");
        Cli.run("key", "create", key.toString()).succeeded();
    }

    private static void run(Namespace host, String commands) {
        List<String> command = new ArrayList<>(host.enter());
        command.addAll(List.of("sh", "-c", commands));
        Manifests.outputOf(Host.run(command));
    }

    @Test
    void theShortestFile() throws IOException {
        String page = Files.readString(Repository.file("docs/reference/configuration.md"));
        assertClosed(serve(cut(page, "cluster:\n", "```"), Map.of()), "balsa-1.example.com", "coordination");
    }

    @Test
    void theFileOfTheArchive() throws IOException {
        // The file suggests this address for Prometheus.
        String file = Files.readString(Repository.file("server/src/dist/conf/balsa.yaml"))
                .replace("127.0.0.1", "0.0.0.0");
        assertClosed(serve(file.substring(0, file.indexOf("  - id: n2")), Map.of()), "balsa-1.example.com", "http");
    }

    @Test
    void theKubernetesManifest() throws IOException {
        Map<String, Object> objects =
                Manifests.parse(Files.readString(Repository.file("deploy/kubernetes/balsa.yaml")));
        String file = Files.readString(Manifests.configurationOfPod(objects, directory))
                .replaceAll(".*id: balsa-[02].*\n", "");
        String mounted =
                (String) Manifests.environment(objects, Manifests.pod(objects)).get("BALSA_CLUSTER_KEY");
        assertClosed(
                serve(file, Map.of("BALSA_CLUSTER_KEY", mounted.replace("/etc/balsa-key", directory.toString()))),
                "balsa-1.balsa",
                "http");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            docs/guide/embedding.md   | CoordinationNode.builder("n1") | .start() | coordination | .clientPort(7201).start();
            docs/reference/byte-states.md | RaftGroup.builder(args[0])     | .start() | group        | .start();
            docs/reference/many-groups.md | RaftGroups.builder("n1")       | .open()  | groups       | .open(); node.create("teas", List.of(id)).join();
            """)
    void aProgram(String page, String from, String to, String kind, String rest) throws IOException {
        String builder = cut(Files.readString(Repository.file(page)), from, to)
                .replaceAll("\\.member\\(\"n[2-9]\", [^)]*\\)", "");
        Path source = Files.writeString(directory.resolve("Prices.java"), PROGRAM.formatted(builder + rest));
        assertClosed(start(server, source.toString(), "n1"), builder.contains("app-1") ? "app-1" : Visitor.NODE, kind);
    }

    private static String cut(String text, String from, String to) {
        int start = text.indexOf(from);
        return text.substring(start, text.indexOf(to, start));
    }

    private JarProcess serve(String configuration, Map<String, String> variables) throws IOException {
        Path file = Files.writeString(
                directory.resolve("balsa.yaml"),
                configuration
                        .replaceAll(".*\\{id: n[23],.*\n", "")
                        .replace("/var/lib/balsa", directory.toString())
                        .replace("/etc/balsa", directory.toString()));
        return start(server, variables, "io.balsa.server.Balsa", "serve", "--config=" + file);
    }

    private JarProcess start(Namespace host, String... program) {
        return start(host, Map.of(), program);
    }

    private JarProcess start(Namespace host, Map<String, String> variables, String... program) {
        List<String> arguments = new ArrayList<>(List.of(
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"), "-cp", System.getProperty("java.class.path")));
        arguments.addAll(List.of(program));
        return JarProcess.startProgram(directory, variables, host.enter(), arguments, List.of());
    }

    private void assertClosed(JarProcess started, String host, String kind) {
        try (JarProcess node = started) {
            node.awaitLine(line -> line.startsWith("ready:"));
            try (JarProcess visitor = start(otherHost, Visitor.class.getName(), kind, host, key.toString())) {
                visitor.awaitEnd().succeeded();
            }
            assertThat(node.out()).doesNotContain("applied");
        }
    }
}
