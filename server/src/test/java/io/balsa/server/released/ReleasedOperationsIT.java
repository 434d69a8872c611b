package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.NodeView;
import io.balsa.statemachine.session.Session;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers and hosts of groups run on released data, and give operators the released JSON and metrics. */
class ReleasedOperationsIT {
    @TempDir
    private Path directory;

    @TempDir
    private Path classes;

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withSingleServer")
    void aServerKeepsItsStateAndImportsAnEnvFile(Release release) throws Exception {
        ExpectedState expected = ExpectedState.of(release);
        ReleasedData.unpack(release, directory);
        int clientPort = LocalPorts.free();
        String address = "127.0.0.1:" + clientPort;
        String httpAddress = "127.0.0.1:" + LocalPorts.free();
        ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(expected.formerPorts());
        try (formerPorts;
                JarProcess server = serve(clientPort, httpAddress)) {
            server.awaitLine(line -> line.startsWith("ready:"));
            run(
                    address,
                    "kv",
                    "import",
                    "--env",
                    "--prefix",
                    "env/",
                    release.file("shop.env").toString());
            try (Session session = expected.connect(address, "nobody")) {
                expected.assertKeys(session, false);
            }
            assertIncludes("outbox", run(address, "partition", "show", "outbox").json(), expected.part("outbox"));
            assertOutput(expected, address, "verify");

            assertThat(metricNames(HttpApiClient.of(httpAddress))).containsAll(expected.strings("metrics"));

            ReleasedProgram.compile(release.file("programs/StoredEviction.java"), classes)
                    .run(address);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withRunningHosts")
    void hostsAreListedAndAllTheirGroupsAreSaved(Release release) throws IOException {
        ExpectedState expected = ExpectedState.of(release);
        ReleasedData.unpack(release, directory);
        ReleasedProgram program = ReleasedProgram.compile(release.file("programs/RunningHosts.java"), classes);
        List<Integer> ports = LocalPorts.free(4);
        List<String> arguments = new ArrayList<>(List.of(
                directory.resolve("hosts").toString(), release.file("backups").toString()));
        ports.forEach(port -> arguments.add(port.toString()));
        String address = "127.0.0.1:" + ports.get(0);
        ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(expected.formerGroupPorts());
        try (formerPorts;
                JarProcess hosts = JarProcess.startWithOpenInput(directory, classes, program.name(), arguments)) {
            hosts.awaitLine("ok"::equals);
            // The program does not wait for the drained host to connect.
            await().untilAsserted(() -> assertOutput(expected, address, "host", "list"));
            // Nor does it wait for all replicas to start.
            run(address, "health", "--wait=2m");

            Path saved = Files.createDirectory(directory.resolve("saved"));
            run(address, "backup", "save", "--all-groups", saved.toString());
            assertThat(saved.toFile().list())
                    .containsExactlyInAnyOrderElementsOf(expected.strings("groups").stream()
                            .map(group -> group + ".backup")
                            .toList());

            hosts.closeInput();
            hosts.awaitEnd().succeeded();
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withWorker")
    void aVoterAndAWorkerRunWithTheReleasedConfiguration(Release release) throws Exception {
        ExpectedState expected = ExpectedState.of(release);
        ReleasedData.unpack(release, directory);
        ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(expected.formerPorts());
        List<Integer> peerPorts = LocalPorts.free(2);
        List<Integer> clientPorts = LocalPorts.free(2);
        int httpPort = LocalPorts.free();
        try (formerPorts;
                JarProcess voter = serve(release, "n1", peerPorts, clientPorts.get(0), LocalPorts.free());
                JarProcess worker = serve(release, "n2", peerPorts, clientPorts.get(1), httpPort)) {
            voter.awaitLine(line -> line.startsWith("ready:"));
            worker.awaitLine(line -> line.startsWith("ready:"));
            // The logs are complete, so a node that discarded its snapshot would have the same state.
            for (int port : clientPorts) {
                try (NodeView node = new NodeView("127.0.0.1:" + port)) {
                    assertThat(node.status().orElseThrow().snapshotIndex())
                            .isEqualTo(((Number) expected.json().get("snapshotIndex")).longValue());
                }
            }

            String address = "127.0.0.1:" + clientPorts.get(0);
            HttpApiClient http = HttpApiClient.of("127.0.0.1:" + httpPort);
            // Metadata and the verdict follow the members' first health reports.
            await().untilAsserted(() -> {
                assertOutput(expected, address, "health");
                assertOutput(expected, address, "member", "list");
                expected.part("routes")
                        .forEach((route, json) ->
                                assertIncludes(route, http.get(route).json(), json));
                assertThat(healthParts(http)).containsAll(expected.strings("healthParts"));
            });

            ReleasedProgram.compile(release.file("programs/StoredWaiters.java"), classes)
                    .run(address);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withThreeServers")
    void threeServersOpenTheirSnapshotsAndLogs(Release release) throws IOException {
        ExpectedState expected = ExpectedState.of(release);
        ReleasedData.unpack(release, directory);
        ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(expected.formerPorts());
        List<Integer> peerPorts = LocalPorts.free(3);
        List<Integer> clientPorts = LocalPorts.free(3);
        try (formerPorts;
                JarProcess n1 = serve(release, "n1", peerPorts, clientPorts.get(0), 0);
                JarProcess n2 = serve(release, "n2", peerPorts, clientPorts.get(1), 0);
                JarProcess n3 = serve(release, "n3", peerPorts, clientPorts.get(2), 0)) {
            List.of(n1, n2, n3).forEach(server -> server.awaitLine(line -> line.startsWith("ready:")));
            Optional<Path> key = clusterKey();
            for (int port : clientPorts) {
                expected.assertServer("127.0.0.1:" + port, key.map(TlsOptions::clusterKey));
            }
            if (key.isPresent()) {
                assertClientFileAndPublicPart("127.0.0.1:" + clientPorts.get(0), expected);
            }
        }
    }

    /** Returns the key in the unpacked data, if the release's cluster has one. */
    private Optional<Path> clusterKey() {
        return Optional.of(directory.resolve("cluster.key")).filter(Files::exists);
    }

    private void assertClientFileAndPublicPart(String address, ExpectedState expected) throws IOException {
        String clientFile = "--cluster-key=" + directory.resolve("orders.pem");
        run(address, "kv", "put", "shop/new", "allowed", clientFile);
        assertThat(Cli.runAt(address, "kv", "put", "other", "denied", clientFile, "--timeout=2m")
                        .err())
                .contains("orders", "may not");

        List<String> login = expected.login("administrator").orElseThrow();
        Path password = Files.writeString(directory.resolve("password"), login.get(1));
        assertThat(run(
                                address,
                                "kv",
                                "get",
                                "shop/new",
                                "--cluster-key=" + directory.resolve("cluster.pem"),
                                "--user=" + login.get(0),
                                "--password-file=" + password)
                        .out())
                .contains("allowed");
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withWorker")
    void aBackupShowsTheDefinitionOfItsGroup(Release release) throws IOException {
        Cli.Result result =
                Cli.run("backup", "inspect", release.file("backups/disk.backup").toString(), "--output=json");
        assertIncludes(
                "backup inspect",
                List.of(Cli.parseJson(result.succeeded())),
                ExpectedState.of(release).part("commands").get("backup inspect"));
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withLogKinds")
    void aNewVoterRunsWithTheReleasedConfiguration(Release release) throws IOException {
        ExpectedState expected = ExpectedState.of(release);
        List<Integer> peerPorts = LocalPorts.free(2);
        int clientPort = LocalPorts.free();
        int httpPort = LocalPorts.free();
        try (JarProcess voter = serve(release, "n1", peerPorts, clientPort, httpPort)) {
            voter.awaitLine(line -> line.startsWith("ready:"));
            // The worker never starts, so the leader does not add it by itself.
            run("127.0.0.1:" + clientPort, "member", "add", "n2", "127.0.0.1:" + peerPorts.get(1));
            HttpApiClient http = HttpApiClient.of("127.0.0.1:" + httpPort);
            await().untilAsserted(() -> {
                assertThat(metricNames(http)).containsAll(expected.strings("metrics"));
                assertThat(healthParts(http)).containsAll(expected.strings("healthParts"));
            });
        }
    }

    /** The program has a JVM of its own, since Chronicle Queue needs flags that other tests must run without. */
    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withLogKinds")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "The Chronicle log needs Linux")
    void eachKindOfLogIsOpenedAndConverted(Release release) throws IOException {
        ReleasedData.unpack(release, directory);
        ReleasedProgram program = ReleasedProgram.compile(release.file("programs/StoredLogs.java"), classes);
        for (String kind : List.of("padded", "chronicle")) {
            List<String> arguments = new ArrayList<>(
                    List.of(System.getProperty("balsa.jvm.flags").strip().split("\\s+")));
            arguments.addAll(List.of("-cp", JarProcess.jar() + File.pathSeparator + classes, program.name()));
            arguments.addAll(List.of(directory.toString(), kind, Integer.toString(LocalPorts.free())));
            try (JarProcess process = JarProcess.startJava(directory, arguments)) {
                assertThat(process.awaitEnd().succeeded().lines()).as(kind).contains("ok");
            }
        }
    }

    private JarProcess serve(Release release, String id, List<Integer> peerPorts, int clientPort, int httpPort) {
        // A configuration with a key finds both the key and the node's directory below DATA.
        Path data = clusterKey().isPresent()
                ? directory
                : directory.resolve("coordination").resolve(id);
        Map<String, String> environment = new HashMap<>(Map.of(
                "NODE", id,
                "DATA", data.toString(),
                "CLIENT_PORT", Integer.toString(clientPort),
                "HTTP_PORT", Integer.toString(httpPort)));
        for (int i = 0; i < peerPorts.size(); i++) {
            environment.put("PORT_" + (i + 1), peerPorts.get(i).toString());
        }
        return JarProcess.start(
                directory,
                environment,
                List.of("serve", "--config", release.file("balsa.yaml").toString()));
    }

    private JarProcess serve(int clientPort, String httpAddress) throws IOException {
        Path config = Files.writeString(
                directory.resolve("balsa.yaml"),
                """
                cluster: {id: released, follow_node_list: true}
                node: {id: n1, data_directory: '%s', client_port: %s}
                nodes: [{id: n1, address: 127.0.0.1, port: %s}]
                monitoring: {metrics: {endpoints: ['%s']}}
                """
                        .formatted(directory.resolve("coordination"), clientPort, LocalPorts.free(), httpAddress));
        return JarProcess.start(directory, List.of("serve", "--config", config.toString()));
    }

    static Stream<String> metricNames(HttpApiClient http) {
        return metrics(http).map(line -> line.split("[{ ]", 2)[0]);
    }

    static Stream<String> healthParts(HttpApiClient http) {
        return metrics(http)
                .filter(line -> line.startsWith("balsa_health{"))
                .map(line -> line.replaceAll(".*part=\"([^\"]*)\".*", "$1"));
    }

    private static Stream<String> metrics(HttpApiClient http) {
        return http.exchange(http.request("GET", "/metrics", ""), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines();
    }

    private static Cli.Result run(String address, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--cluster=" + address, "--output=json", "--timeout=2m"));
        Cli.Result result = Cli.run(arguments);
        result.succeeded();
        return result;
    }

    private static void assertOutput(ExpectedState expected, String address, String... command) {
        String name = String.join(" ", command);
        assertIncludes(
                name,
                run(address, command).out().lines().map(Cli::parseJson).toList(),
                expected.part("commands").get(name));
    }

    /** Compares JSON values, whose objects may have gained fields. */
    private static void assertIncludes(String path, Object found, Object released) {
        if (released instanceof Map<?, ?> fields && found instanceof Map<?, ?> object) {
            fields.forEach((name, value) -> assertIncludes(path + "." + name, object.get(name), value));
        } else if (released instanceof List<?> items && found instanceof List<?> array) {
            assertThat(array).as(path).hasSameSizeAs(items);
            for (int i = 0; i < items.size(); i++) {
                assertIncludes(path + "[" + i + "]", array.get(i), items.get(i));
            }
        } else {
            assertThat(found).as(path).isEqualTo(released);
        }
    }
}
