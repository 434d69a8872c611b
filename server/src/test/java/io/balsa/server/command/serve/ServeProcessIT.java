package io.balsa.server.command.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.node.BalsaVersion;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.SystemdSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code serve} as a process: its start, its end, and the errors that keep it from starting. */
@Tag("processes")
class ServeProcessIT {
    @TempDir
    private Path directory;

    @Test
    void threeNodesServeEveryClientCommand() {
        try (JarCluster cluster = JarCluster.start(directory, 3)) {
            String leader = cluster.awaitLeader();
            Map<String, Object> status =
                    cluster.cli("status", "--output", "json").json();
            assertThat(status).containsEntry("leader", leader).containsEntry("silent", List.of());
            assertThat((List<?>) status.get("nodes"))
                    .allSatisfy(node -> assertThat(String.valueOf(((Map<?, ?>) node).get("version")))
                            .isEqualTo(BalsaVersion.known().orElseThrow()));
            // One command runs as a process, like those of users. The others run in this JVM.
            Cli.Result put = JarProcess.run(directory, "kv", "put", "k", "v", "--cluster", cluster.addresses());
            assertThat(put.out()).as(put.err()).startsWith("revision ");
            assertThat(cluster.cli("kv", "get", "k").out()).isEqualTo("v\n");
            Map<String, Object> lock = cluster.cli("lock", "acquire", "l", "--ttl", "1m", "--output", "json")
                    .json();
            cluster.cli("lock", "release", (String) lock.get("lease")).succeeded();
            List<String> register = List.of("service", "register", "s", "--id", "1", "--address", "h", "--port", "1");
            cluster.cli(Stream.concat(register.stream(), Stream.of("--detach", "--ttl", "1m"))
                            .toArray(String[]::new))
                    .succeeded();
            assertThat(cluster.cli("service", "list", "s").out()).contains("h:1");
            // Any node is enough to find the leader.
            for (String id : cluster.ids()) {
                Cli.Result got = Cli.run("kv", "get", "k", "--cluster", cluster.address(id));
                assertThat(got.out()).as(got.err()).isEqualTo("v\n");
            }
        }
    }

    @Test
    void theLogNamesTheNodesThatAMajorityLacks() {
        try (JarCluster cluster = JarCluster.start(directory, 3)) {
            String leader = cluster.awaitLeader();
            List<String> others =
                    cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
            others.forEach(cluster::kill);
            await().atMost(JarProcess.PATIENCE).until(() -> cluster.node(leader)
                    .err()
                    .contains("does not reach " + String.join(", ", others) + ", and"));
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> cluster.cli("status", "--timeout", "1s").exitCode() == ExitCode.NO_LEADER.code());
            cluster.start(others.get(0));
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> cluster.node(leader).err().contains("the cluster works again"));
        }
    }

    @Test
    void writesSurviveACleanStopOfAllNodes() {
        try (JarCluster cluster = JarCluster.start(directory, 3)) {
            cluster.put("k", "v");
            for (String id : cluster.ids()) {
                cluster.stop(id).succeeded();
            }
            cluster.startAll();
            assertThat(cluster.cli("kv", "get", "k", "--timeout", "30s").out()).isEqualTo("v\n");
        }
    }

    @Test
    void saysInOneLineThatItIsReady() {
        JarCluster cluster = JarCluster.of(directory, 1);
        try (JarProcess node = JarProcess.start(
                directory,
                List.of(
                        "serve",
                        "--output",
                        "json",
                        "--config",
                        cluster.configure("n1").toString()))) {
            String line = node.awaitLine(printed -> true);
            assertThat(Cli.parseJson(line))
                    .containsEntry("event", "ready")
                    .containsEntry("node", "n1")
                    .containsEntry("cluster", "test")
                    .containsEntry("peerAddress", "127.0.0.1:" + cluster.peerPort("n1"))
                    .containsEntry("clientAddress", cluster.address("n1"))
                    .containsKey("millis");
            Cli.Result result = node.terminate();
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.out().lines()).hasSize(1);
        }
    }

    @Test
    @Tag("case-102")
    void isReadyInTheSameDigitsOnEachMachine() {
        JarCluster cluster = JarCluster.of(directory, 1);
        Map<String, String> arabic =
                Map.of("JAVA_TOOL_OPTIONS", "-Duser.language=ar -Duser.country=EG -Duser.extensions=nu-arab");
        List<String> serve =
                List.of("serve", "--config", cluster.configure("n1").toString());
        try (JarProcess node = JarProcess.start(directory, arabic, serve)) {
            assertThat(node.awaitLine(line -> line.startsWith("ready:"))).matches("ready: .*, after [0-9]+ ms");
            List<String> acquire = List.of(
                    "lock", "acquire", "l", "--ttl", "1h", "--cluster", cluster.address("n1"), "--output", "json");
            try (JarProcess client = JarProcess.start(directory, arabic, acquire)) {
                assertThat(client.awaitEnd().out()).matches("\\p{ASCII}+");
            }
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "systemd runs only on Linux")
    void tellsSystemdThatItIsReady() {
        String socket = directory.resolve("socket").toString();
        JarCluster cluster = JarCluster.of(directory, 1);
        List<String> serve =
                List.of("serve", "--config", cluster.configure("n1").toString());
        try (SystemdSocket systemd = new SystemdSocket(socket);
                JarProcess node = JarProcess.start(directory, Map.of("NOTIFY_SOCKET", socket), serve)) {
            assertThat(await().atMost(JarProcess.PATIENCE).until(systemd::poll, Optional::isPresent))
                    .hasValue("READY=1\nSTATUS=node n1 takes clients at " + cluster.address("n1"));
            assertThat(node.isAlive()).isTrue();
        }
    }

    @Test
    void listensOnItsBindAddressAndPrintsItsClientAddress() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        Path file = cluster.configure("n1");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(
                                "node:\n",
                                "insecure: true\nnode:\n  bind_address: 0.0.0.0\n "
                                        + " client_address: nowhere.invalid\n"));
        try (JarProcess node = JarProcess.start(directory, List.of("serve", "--config", file.toString()))) {
            String ready = node.awaitLine(line -> line.startsWith("ready:"));
            assertThat(ready).contains("clients at " + cluster.address("n1").replace("127.0.0.1", "nowhere.invalid"));
            await().atMost(JarProcess.PATIENCE)
                    .until(
                            () -> cluster.cli("status", "--output", "json")
                                    .json()
                                    .get("leader"),
                            "n1"::equals);
        }
    }

    @Test
    void interruptsStopItCleanlyToo() {
        try (JarCluster cluster = JarCluster.start(directory, 1)) {
            cluster.node("n1").signal("INT");
            cluster.node("n1").awaitEnd().succeeded();
        }
    }

    @Test
    @Tag("case-92")
    void namesTheKeyOfAConfigurationError() throws IOException {
        Path file = JarCluster.of(directory, 1).configure("n1");
        List<String> lines = Files.readString(file)
                .replace("client_port", "client_prot")
                .lines()
                .toList();
        Files.write(file, lines);
        int wrong = 1
                + (int) lines.stream()
                        .takeWhile(line -> !line.contains("client_prot"))
                        .count();
        assertFailure(
                JarProcess.run(directory, "serve", "--config", file.toString()),
                80,
                file + ":" + wrong + ": node.client_prot: unknown key; did you mean node.client_port?");
    }

    @Test
    @Tag("case-92")
    void saysThatThePeerPortIsInUse() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        int port = cluster.peerPort("n1");
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            assertFailure(serve(cluster, "n1"), 81, "can't listen on 127.0.0.1:" + port + ": ");
        }
    }

    @Test
    @Tag("case-92")
    void saysThatTheClientPortIsInUse() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        int port = Integer.parseInt(cluster.address("n1").replaceFirst(".*:", ""));
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            assertFailure(serve(cluster, "n1"), 81, "can't listen on 127.0.0.1:" + port + ": ");
        }
    }

    @Test
    @Tag("case-91")
    void refusesTheDataDirectoryOfAnotherNode() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 2);
        startAndStop(cluster, "n1");
        Files.move(cluster.dataDirectory("n1"), cluster.dataDirectory("n2"));
        assertFailure(serve(cluster, "n2"), 82, cluster.dataDirectory("n2").toString());
    }

    @Test
    @Tag("case-90")
    void refusesTheDataDirectoryOfAnotherCluster() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        startAndStop(cluster, "n1");
        Path file = cluster.configure("n1");
        Files.writeString(file, Files.readString(file).replace("id: test", "id: other"));
        assertFailure(
                JarProcess.run(directory, "serve", "--config", file.toString()),
                82,
                cluster.dataDirectory("n1").toString());
    }

    @Test
    @Tag("case-91")
    void refusesADataDirectoryThatIsInUse() throws IOException {
        JarCluster first = JarCluster.of(directory, 1);
        try (JarProcess running = first.start("n1")) {
            assertThat(running.isAlive()).isTrue();
            // The same node with the same directory, on other ports.
            JarCluster second = JarCluster.of(directory, 1);
            Path data = second.dataDirectory("n1");
            assertFailure(serve(second, "n1"), 83, data + " is in use by process " + running.pid());
            Files.delete(data.resolve("lock"));
            assertFailure(serve(second, "n1"), 83, data + " is in use by another process");
            Cli.Result discarded = Cli.run("data", "discard", "--yes", "--data", data.toString());
            assertThat(discarded.exitCode()).as(discarded.err()).isEqualTo(83);
            assertThat(discarded.err()).contains("stop the node first");
        }
    }

    @Test
    @Tag("case-31")
    void refusesADamagedVote() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        startAndStop(cluster, "n1");
        Path hardState = cluster.dataDirectory("n1").resolve("hard-state");
        byte[] bytes = Files.readAllBytes(hardState);
        bytes[bytes.length / 2] ^= 1;
        Files.write(hardState, bytes);
        assertFailure(serve(cluster, "n1"), 84, hardState.toString());
    }

    @Test
    @Tag("case-33")
    void refusesADirectoryThatHasLostItsLog() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        startAndStop(cluster, "n1");
        try (Stream<Path> files = Files.list(cluster.dataDirectory("n1").resolve("log"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        assertFailure(serve(cluster, "n1"), 84, cluster.dataDirectory("n1").toString());
    }

    @Test
    @Tag("case-92")
    void saysThatTheDataDirectoryCannotBeMade() throws IOException {
        JarCluster cluster = JarCluster.of(directory, 1);
        Files.writeString(cluster.dataDirectory("n1"), "a file is in the way");
        assertFailure(serve(cluster, "n1"), 84, cluster.dataDirectory("n1").toString());
    }

    @Test
    @Tag("case-3")
    void aNodeThatCannotSaveItsVoteHaltsAndSaysWhy() throws IOException {
        try (JarCluster cluster = JarCluster.start(directory, 3)) {
            String leader = cluster.awaitLeader();
            String follower = cluster.ids().stream()
                    .filter(id -> !id.equals(leader))
                    .findFirst()
                    .orElseThrow();
            Path hardState = cluster.dataDirectory(follower).resolve("hard-state");
            // The node replaces the file by renaming a temporary file. A directory now has the name of the temporary
            // file.
            Files.createDirectory(hardState.resolveSibling("hard-state.tmp"));
            cluster.kill(leader);
            Cli.Result halted = cluster.node(follower).awaitEnd();
            assertThat(halted.exitCode()).as(halted.err()).isEqualTo(85);
            assertThat(halted.err().lines().toList())
                    .last()
                    .asString()
                    .startsWith("balsa: node " + follower + " halted: ")
                    .contains(hardState.toString());
        }
    }

    private void startAndStop(JarCluster cluster, String id) {
        cluster.start(id);
        await().atMost(JarProcess.PATIENCE)
                .until(() -> Files.exists(cluster.dataDirectory(id).resolve("hard-state")));
        cluster.stop(id).succeeded();
    }

    private Cli.Result serve(JarCluster cluster, String id) {
        return JarProcess.run(
                directory, "serve", "--config", cluster.configure(id).toString());
    }

    /** The last line is the reason, without a stack trace. The log may have more lines before. */
    private static void assertFailure(Cli.Result result, int exitCode, String reason) {
        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).doesNotContain("\tat ");
        assertThat(result.err().lines().toList())
                .last()
                .asString()
                .startsWith("balsa: ")
                .contains(reason);
    }
}
