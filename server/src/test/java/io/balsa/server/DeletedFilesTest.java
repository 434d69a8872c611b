package io.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator deletes the files of running members, and then follows troubleshooting.md. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only there can a node tell a deleted directory from a moved one")
class DeletedFilesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String KEY = "5a".repeat(32);

    @TempDir
    Path temporary;

    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, ServedNode> servers = new TreeMap<>();
    private final Map<String, RaftGroups> hosts = new TreeMap<>();

    @AfterEach
    void stopAll() {
        servers.values().forEach(ServedNode::close);
        hosts.values().forEach(RaftGroups::close);
        servers.clear();
        hosts.clear();
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, any -> LocalPorts.free());
    }

    private Path config(String cluster, String id) throws IOException {
        return Files.writeString(
                temporary.resolve(id + ".yaml"),
                """
                cluster: {id: %s}
                node: {id: %s, data_directory: '%s', client_port: %s}
                http: {endpoints: ['127.0.0.1:%s']}
                encryption: {key: '%s'}
                nodes: %s
                """
                        .formatted(
                                cluster,
                                id,
                                temporary.resolve(id),
                                port("clients of " + id),
                                port("http of " + id),
                                KEY,
                                IDS.stream()
                                        .map(each -> "{id: " + each + ", address: 127.0.0.1, port: " + port(each) + "}")
                                        .toList()));
    }

    private void serve(String cluster, String id) throws IOException {
        servers.put(id, ServedNode.start(config(cluster, id)));
    }

    private void serveAll() throws IOException {
        for (String id : IDS) {
            serve("shop", id);
        }
        balsa("health --wait=1m").succeeded();
    }

    private Cli.Result balsa(String line, String... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of(more));
        words.add("--timeout=1m");
        words.add("--cluster="
                + IDS.stream()
                        .map(id -> "127.0.0.1:" + port(hosts.isEmpty() ? "clients of " + id : id))
                        .collect(Collectors.joining(",")));
        return Cli.run(words);
    }

    /** Deletes like {@code rm -r directory/glob}, and waits for the findings. */
    private void delete(List<String> ids, String directory, String glob) throws IOException {
        for (String id : ids) {
            Path deleted = Files.createTempDirectory(temporary, "deleted");
            for (Path file : SnapshotFiles.list(temporary.resolve(id).resolve(directory), glob)) {
                // A temporary file may vanish, and a directory may get new files unless it is moved first.
                if (!file.toString().endsWith(".tmp")) {
                    Files.move(file, deleted.resolve(file.getFileName()));
                }
            }
            StoreDirectory.delete(deleted);
        }
        for (String id : ids) {
            await().untilAsserted(
                            () -> assertThat(balsa("health").out()).contains("node " + id + " can't restart, since "));
        }
    }

    private void setAside(String id) throws IOException {
        Files.move(temporary.resolve(id), temporary.resolve(id + "-aside"));
    }

    /** A node that has lost its whole directory sets aside what it has written since. */
    private void setAsideUnlessLost(String id, String deleted) throws IOException {
        if (!deleted.isEmpty()) {
            setAside(id);
        }
    }

    @ParameterizedTest
    @CsvSource({"n2, log", "n1 n2 n3, log", "n1 n2 n3, ''"})
    void serversRejoinOneAtATimeAndLoseNothing(String names, String directory) throws IOException {
        List<String> ids = List.of(names.split(" ", -1));
        serveAll();
        balsa("kv put before 1").succeeded();
        delete(ids, directory, "*");
        balsa("kv put after 2").succeeded();

        assertThat(balsa("health --survives=1").exitCode()).isNotZero();
        balsa("health --survives=0 --wait=1m").succeeded();
        HttpApiClient http = HttpApiClient.of(servers.get("n1").http());
        await().until(() ->
                String.valueOf(http.get("/v1/health").get("problems")).contains("node n2 can't restart"));
        for (ServedNode server : servers.values()) {
            await().until(() -> server.node().clusterHealth().working() == IDS.size() - ids.size());
            server.node().awaitReady(TestTimeouts.DEFAULT);
        }

        for (String id : ids) {
            servers.get(id).close();
            setAsideUnlessLost(id, directory);
            serve("shop", id);
            await().until(servers.get(id).node()::mustStartAgain);
            servers.get(id).close();
            serve("shop", id);
            balsa("member restore " + id).succeeded();
        }
        balsa("health --wait=1m").succeeded();
        stopAll();
        serveAll();

        assertThat(balsa("kv get before").out()).isEqualTo("1\n");
        assertThat(balsa("kv get after").out()).isEqualTo("2\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupOfServersWithoutAnyFileHasAllWrites(boolean isSnapshotCurrent) throws IOException {
        String backup = temporary.resolve("backup").toString();
        serveAll();
        balsa("kv put city Lisbon").succeeded();
        balsa("backup save --plaintext", backup).succeeded();
        delete(IDS, "", "*");
        if (!isSnapshotCurrent) {
            balsa("kv put city Porto").succeeded();
        }
        for (ServedNode server : servers.values()) {
            server.run("backup", "save", "--plaintext", backup).succeeded();
        }

        stopAll();
        setAside("n1");
        Cli.run("backup", "restore", backup, "--config=" + config("shop-2", "n1"))
                .succeeded();
        serve("shop-2", "n1");

        assertThat(balsa("kv get city").out()).isEqualTo(isSnapshotCurrent ? "Lisbon\n" : "Porto\n");
        balsa("health --wait=1m").succeeded();
    }

    private void openHost(String id) {
        RaftGroups.Builder host = RaftGroups.builder(id)
                .dataDirectory(temporary.resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT)
                .balanceLeaders(false)
                .eachGroup(group -> group.state(Prices::new));
        IDS.forEach(member -> host.member(member, "127.0.0.1:" + port(member)));
        hosts.put(id, host.open());
    }

    private void openHostsWithTwoGroups() {
        IDS.forEach(this::openHost);
        hosts.get("n1").create("teas", IDS).join();
        hosts.get("n1").create("spices", IDS).join();
        balsa("health --wait=1m").succeeded();
        set("teas", "green=1");
    }

    private RaftGroup<Prices> replica(String group) {
        return hosts.get("n1").group(group, Prices.class).orElseThrow();
    }

    private String set(String group, String price) {
        return new String(replica(group).propose(price.getBytes(UTF_8)).join(), UTF_8);
    }

    private void assertHostsRestartWithAllPrices() {
        balsa("health --wait=1m").succeeded();
        stopAll();
        IDS.forEach(this::openHost);
        balsa("health --wait=1m").succeeded();
        assertThat(set("teas", "green=0")).isEqualTo("was green=1");
        assertThat(set("teas", "black=0")).isEqualTo("was black=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logs/log", ""})
    void hostsAreReplacedOneAtATimeAndLoseNothing(String directory) throws IOException {
        openHostsWithTwoGroups();
        delete(IDS, directory, "*");
        set("teas", "black=2");
        assertThat(balsa("health --survives=1").exitCode()).isNotZero();
        balsa("health --survives=0 --wait=1m").succeeded();
        assertThat(hosts.get("n2").hosts().problems()).anyMatch(problem -> problem.contains("node n2 can't restart"));
        hosts.get("n1")
                .backup(Files.createDirectory(temporary.resolve("backups")))
                .join();

        for (String id : IDS) {
            hosts.get(id).close();
            setAsideUnlessLost(id, directory);
            openHost(id);
            balsa("host replace " + id).succeeded();
        }

        assertHostsRestartWithAllPrices();
    }

    @ParameterizedTest
    @CsvSource({"group-teas, *", "catalog, teas.group"})
    void oneReplicaIsRebuiltWhileTheOtherGroupsStayHealthy(String directory, String file) throws IOException {
        openHostsWithTwoGroups();
        delete(List.of("n2"), directory, file);
        await().until(() ->
                replica("teas").clusterHealth().problems().toString().contains("node n2 can't restart"));
        await().until(() -> replica("spices").clusterHealth().survives() == 1);
        set("teas", "black=2");

        NodeId lost = hosts.get("n2").group("teas", Prices.class).orElseThrow().id();
        replica("teas").changeMembers(new MembershipChange.Remove(lost)).join();
        await().until(() -> hosts.get("n2").group("teas", Prices.class).isEmpty());
        hosts.get("n2").join("teas").join();

        assertHostsRestartWithAllPrices();
    }
}
