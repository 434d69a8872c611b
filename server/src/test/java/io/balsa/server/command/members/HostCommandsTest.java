package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.SecondAttemptProxy;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operators' commands for all groups and for whole hosts, with TLS and encryption. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class HostCommandsTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final Map<String, String> PROPERTIES = Map.of("kind", "counter");
    private static final String KEY = "5a".repeat(32);

    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, RaftGroups> hosts = new TreeMap<>();
    private String clusterId = "shop";
    private List<String> listed = THREE;

    @TempDir
    Path data;

    private static final class Count implements ReplicatedState {
        int value;

        @Override
        public byte[] apply(byte[] command) {
            value++;
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(value);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            value = input.readInt();
        }
    }

    @BeforeEach
    void createAGroupOnThreeHosts() {
        Cli.run("certificates", "create", "--directory=" + data.resolve("tls"), "node=127.0.0.1")
                .succeeded();
        THREE.forEach(this::open);
        hosts.get("n1").create("a", THREE, PROPERTIES).join();
        increment();
    }

    @AfterEach
    void closeAll() {
        hosts.values().forEach(RaftGroups::close);
    }

    private String address(String id) {
        return "127.0.0.1:" + port(id);
    }

    private int port(String id) {
        return ports.computeIfAbsent(id, any -> LocalPorts.free());
    }

    private Path pem(String name) {
        return data.resolve("tls/" + name + ".pem");
    }

    private void open(String id) {
        RaftGroups.Builder builder = RaftGroups.builder(id)
                .clusterId(clusterId)
                .member(id, address(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT)
                .options(raft -> raft.handoverTimeout(Duration.ZERO))
                .tls(TlsOptions.of(pem("node"), pem("node-key"), pem("authority")))
                .acceptClientCertificates()
                .encryption(KEY)
                .eachGroup(group -> {
                    assertThat(group.properties()).isEqualTo(group.name().equals("imported") ? Map.of() : PROPERTIES);
                    group.state(Count::new);
                });
        listed.forEach(other -> builder.member(other, address(other)));
        hosts.put(id, builder.open());
    }

    private void loseDisk(String id) throws IOException {
        hosts.remove(id).close();
        StoreDirectory.delete(data.resolve(id));
        open(id);
    }

    private Cli.Result balsa(String line, String certificate) {
        return balsa(line, certificate, address(listed.get(0)));
    }

    private Cli.Result balsa(String line, String certificate, String cluster) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of(
                "--cluster=" + cluster,
                "--timeout=1m",
                "--tls-ca=" + pem("authority"),
                "--tls-cert=" + pem(certificate),
                "--tls-key=" + pem(certificate + "-key")));
        return Cli.run(words);
    }

    private Cli.Result balsa(String line) {
        return balsa(line, "node");
    }

    /** Stops a host, and orders it to replace the group. */
    private void replaceOn(String id, String... command) throws IOException {
        hosts.remove(id).close();
        restoreOn(id, true, command);
    }

    private Path config(String id) throws IOException {
        return Files.writeString(
                data.resolve(id + ".yaml"),
                "cluster: {id: " + clusterId + "}\nnode: {id: " + id + ", data_directory: '" + data.resolve(id)
                        + "'}\nnodes: [{id: "
                        + id + ", address: 127.0.0.1, port: " + port(id) + "}]\nencryption: {key: '" + KEY
                        + "'}\n");
    }

    private void restoreOn(String id, boolean replaces, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--config=" + config(id), "--group=a"));
        if (replaces) {
            words.add("--replace");
        }
        Cli.run(words).succeeded();
    }

    private void increment() {
        hosts.get("n1")
                .group("a", Count.class)
                .orElseThrow()
                .propose(new byte[1])
                .join();
    }

    private void awaitRestoredOnAll(int value) {
        for (RaftGroups host : hosts.values()) {
            // A restored group begins at a much higher index.
            RaftGroup<Count> replica = await().until(
                            () -> host.group("a", Count.class)
                                    .filter(group -> group.status().lastIndex() > 1_000_000
                                            && group.status().voters().size() == 3),
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(replica.read(count -> count.value).join()).isEqualTo(value);
        }
    }

    @Test
    void aFailedHandshakeIsRetried() throws IOException {
        balsa("health --wait 1m").succeeded();
        for (String line : List.of(
                "host list",
                "backup save --plaintext --all-groups " + data,
                "backup save --plaintext --group=a " + data.resolve("one"))) {
            try (SecondAttemptProxy proxy = new SecondAttemptProxy(ports.get("n1"))) {
                assertThat(balsa(line, "node", proxy.address()).succeeded())
                        .as(line)
                        .containsPattern("n[123]");
            }
        }
    }

    @Test
    void aLostDiskIsReportedAndReplacedAndABackupReturnsUnderItsName() throws IOException {
        hosts.get("n1").create("b", List.of("n3"), PROPERTIES).join();
        assertThat(balsa("health --wait 1m").succeeded()).contains("2 of 2 groups");
        assertThat(balsa("health --survives 1").exitCode()).isNotZero();
        assertThat(balsa("backup save --all-groups " + data).err()).contains("encrypts its data", "--plaintext");
        assertThat(data.resolve("b.backup")).doesNotExist();
        balsa("backup save --plaintext --all-groups " + data).succeeded();
        assertThat(data.resolve("b.backup")).exists();
        increment();

        loseDisk("n3");
        Cli.Result status =
                await().until(() -> balsa("status"), now -> now.out().contains("host replace n3"));
        assertThat(status.out()).containsPattern("\nb +- ").contains("group 'a' has no working replica on [n3]");
        assertThat(status.exitCode()).isEqualTo(ExitCode.NO_LEADER.code());
        assertThat(balsa("host replace n3", "client").exitCode()).isEqualTo(ExitCode.DENIED.code());
        assertThat(balsa("host replace n3").err()).contains("[b] have lost their majority");
        hosts.get("n1").delete("b").join();
        balsa("health --wait 1m --survives 1").succeeded();

        // Only the first of two such orders is carried out.
        for (String id : List.of("n2", "n3")) {
            replaceOn(id, "backup", "restore", data.resolve("a.backup").toString());
        }
        open("n3");
        await().until(() -> !Files.exists(data.resolve("n3/restores/a.group")));
        open("n2");
        awaitRestoredOnAll(1);
        assertThat(data.resolve("n2/restores/group-a")).exists();
        hosts.get("n1").create("a", THREE, PROPERTIES).join();
    }

    /** Stops n3 once it has the group's entries and a snapshot, and returns its directory. */
    private Path stopThirdHost() {
        assertThirdHostServes();
        hosts.get("n3").group("a", Count.class).orElseThrow().snapshotNow().join();
        hosts.remove("n3").close();
        return data.resolve("n3");
    }

    private void assertThirdHostServes() {
        RaftGroup<Count> replica = await().until(() -> hosts.get("n3").group("a", Count.class), Optional::isPresent)
                .orElseThrow();
        assertThat(replica.read(count -> count.value).join()).isEqualTo(1);
        assertThat(replica.status().voters()).contains(replica.id());
    }

    private static void corrupt(Path fileOrDirectory) throws IOException {
        try (Stream<Path> files = Files.walk(fileOrDirectory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[20] ^= 1;
                Files.write(file, bytes);
            }
        }
    }

    private static Cli.Result discard(Path directory) {
        return Cli.run("data", "discard", "--data=" + directory, "--yes");
    }

    private static Cli.Result verify(String what, Path directory) {
        return Cli.run(what, "verify", "--data=" + directory);
    }

    private void discardAndReplaceThirdHost() {
        assertThat(discard(data.resolve("n3")).succeeded()).contains("balsa host replace");
        open("n3");
        balsa("host replace n3").succeeded();
        assertThirdHostServes();
    }

    @Test
    void theAdviceAfterACorruptSharedLogLeadsToWorkingReplicas() throws IOException {
        assertThat(discard(data.resolve("n3")).exitCode()).isEqualTo(ExitCode.DATA_DIRECTORY_IN_USE.code());
        Path host = stopThirdHost();
        assertThat(verify("log", host).succeeded()).contains("entries 1 to");
        assertThat(verify("snapshot", host).succeeded()).contains("group-a");
        Path logs = host.resolve("logs");
        corrupt(logs.resolve("log"));

        String command = "balsa data discard --data " + host + " --yes";
        assertThatThrownBy(() -> open("n3")).hasMessageContainingAll("damaged log", command, "balsa host replace n3");
        for (Cli.Result result : List.of(verify("log", host), verify("log", logs), discard(logs))) {
            assertThat(result.exitCode()).isNotZero();
            assertThat(result.err()).contains(command);
        }
        StoreDirectory.delete(logs);
        assertThatThrownBy(() -> open("n3")).hasMessageContainingAll("is missing", command);
        assertThat(verify("log", host).err()).contains(command);
        assertThat(logs).doesNotExist();

        discardAndReplaceThirdHost();
        assertThat(data.resolve("n3.discarded-1/group-a")).exists();
        balsa("host replace n3").succeeded();
    }

    /** Earlier versions began such a log if the directory had none. */
    @Test
    @Tag("full")
    void replacingAHostWithANewLogAndItsOldReplicasFails() throws IOException {
        Path logs = stopThirdHost().resolve("logs");
        StoreDirectory.delete(logs);
        DataDirectory.open(logs, clusterId, NodeId.of("n3")).close();
        open("n3");

        Cli.Result replaced = balsa("host replace n3");
        assertThat(replaced.exitCode()).isEqualTo(ExitCode.OUTCOME_UNKNOWN.code());
        assertThat(replaced.err()).contains("[a] don't run", "balsa data discard");
        hosts.remove("n3").close();
        discardAndReplaceThirdHost();
    }

    @ParameterizedTest
    @CsvSource({"logs/node.properties", "catalog/a.group"})
    @Tag("full")
    void otherCorruptFilesOfAHostHaveTheSameRemedy(String file) throws IOException {
        Files.writeString(stopThirdHost().resolve(file), "corrupt");
        assertThatThrownBy(() -> open("n3")).hasMessageContaining("balsa data discard");
        discardAndReplaceThirdHost();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    @Tag("full")
    void oneCorruptReplicaIsRebuiltWithoutItsHost(boolean discards) throws IOException {
        Path host = stopThirdHost();
        corrupt(host.resolve("group-a/snapshots"));
        Files.writeString(host.resolve("group-a/hard-state"), "corrupt");
        assertThat(verify("snapshot", host).err()).contains("group-a", "join(group)");
        if (discards) {
            assertThat(discard(host.resolve("group-a")).succeeded()).contains("join(group)");
        }
        open("n3");
        assertThat(hosts.get("n3").hosts().problems().toString()).contains("join(group)");
        assertThat(balsa("host replace n3").err()).contains("[a] don't run");

        hosts.get("n1")
                .group("a", Count.class)
                .orElseThrow()
                .changeMembers(new MembershipChange.Remove(NodeId.of("n3")))
                .join();
        await().until(() -> hosts.get("n3").list().isEmpty());
        hosts.get("n3").join("a").join();
        assertThirdHostServes();
    }

    @Test
    @Tag("full")
    void aGroupThatOnlyTheDiscardedHostHadReturnsFromItsBackup() {
        hosts.get("n3").create("b", List.of("n3"), PROPERTIES).join();
        hosts.get("n3")
                .group("b", Count.class)
                .orElseThrow()
                .propose(new byte[1])
                .join();
        hosts.get("n3").backup(data).join();
        assertThat(discard(stopThirdHost()).succeeded()).contains("balsa host replace n3", "backups");
        open("n3");
        assertThat(balsa("host replace n3").err()).contains("[b] have lost their majority");

        hosts.get("n3").restore("b", data.resolve("b.backup")).join();
        balsa("host replace n3").succeeded();
        assertThat(hosts.get("n3")
                        .group("b", Count.class)
                        .orElseThrow()
                        .read(count -> count.value)
                        .join())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"java, java, deleted", "all, command, renamed"})
    void aBackupAloneRebuildsItsGroup(String saver, String restorer, String cluster) throws IOException {
        Path backup = data.resolve("a.backup");
        String key = "--key-file=" + Files.writeString(Files.createTempFile(data, "backup", ".key"), KEY);
        switch (saver) {
            case "java" -> hosts.get("n1").backup(data).join();
            case "all" -> balsa("backup save --plaintext --all-groups " + data).succeeded();
            default -> balsa("backup save --group a " + key + " " + backup).succeeded();
        }
        assertThat(Cli.run("backup", "inspect", backup.toString(), key, "--output=json")
                        .json())
                .containsEntry("properties", PROPERTIES)
                .containsEntry("hosts", THREE);
        if (cluster.equals("deleted")) {
            hosts.get("n1").delete("a").join();
        }
        closeAll();
        hosts.clear();
        if (!cluster.equals("deleted")) {
            for (String id : THREE) {
                Files.move(data.resolve(id), data.resolve("former-" + id));
            }
            clusterId = "shop-2";
            listed = cluster.equals("renamed") ? List.of("m1", "m2", "m3") : THREE;
        }

        String first = listed.get(0);
        if (restorer.equals("recover")) {
            restoreOn(first, false, "recover", "--yes", "--from=" + data.resolve("former-n1"));
        } else if (!restorer.equals("java")) {
            restoreOn(first, restorer.equals("replace"), "backup", "restore", backup.toString(), key);
        }
        listed.subList(0, 2).forEach(this::open);
        if (restorer.equals("java")) {
            hosts.get(first).restore("a", backup).join();
        }
        await().until(() -> hosts.values().stream()
                .allMatch(host -> host.hosts().warnings().toString().contains("2 of the 3")));
        assertThat(balsa("health --wait 1m").succeeded()).contains("warning: group 'a' has 2 of the 3 voters");

        String last = listed.get(2);
        open(last);
        awaitRestoredOnAll(1);
        await().until(() -> hosts.get(first).hosts().warnings().isEmpty());
        // The steps that earlier versions needed.
        hosts.get(last).join("a").join();
        balsa("member add --group a " + last + " " + address(last)).succeeded();
        balsa("member promote --group a " + last).succeeded();
    }

    @ParameterizedTest
    @CsvSource({
        "one, replace, deleted",
        "one, java, new",
        "java, command, new",
        "all, replace, new",
        "all, java, renamed",
        "java, replace, renamed",
        "one, recover, renamed"
    })
    @Tag("full")
    void theOtherWaysRebuildItToo(String saver, String restorer, String cluster) throws IOException {
        aBackupAloneRebuildsItsGroup(saver, restorer, cluster);
    }

    @Test
    @Tag("full")
    void theLastHostRecoversAGroupUnderItsName() throws IOException {
        for (String id : List.of("n2", "n3")) {
            loseDisk(id);
        }
        assertThat(balsa("backup save --all-groups " + data).err()).contains("reaches no majority");
        assertThat(balsa("host abandon n2").exitCode()).isEqualTo(ExitCode.USAGE.code());
        List.of("n2", "n3").forEach(id -> balsa("host abandon --yes " + id).succeeded());
        List.of("n2", "n3")
                .forEach(id -> balsa("host add " + id + " " + address(id)).succeeded());

        replaceOn("n1", "recover", "--yes", "--from=" + data.resolve("n1"));
        open("n1");
        awaitRestoredOnAll(1);
        balsa("health --wait 1m").succeeded();
    }

    /** The steps of docs/reference/migrating.md. */
    @Test
    void existingDataIsImportedAsANewGroup() throws IOException {
        Count loaded = new Count();
        loaded.value = 53;
        RaftGroup.builder("n1")
                .member("n1", address("n1"))
                .dataDirectory(data.resolve("import"))
                .state(Count::new)
                .importState(loaded);

        hosts.remove("n1").close();
        Cli.run("recover", "--yes", "--from=" + data.resolve("import"), "--group=imported", "--config=" + config("n1"))
                .succeeded();
        open("n1");
        await().until(() ->
                hosts.values().stream().allMatch(host -> host.placement().containsKey("imported")));
        for (RaftGroups host : hosts.values()) {
            host.join("imported").join();
            RaftGroup<Count> replica = host.group("imported", Count.class).orElseThrow();
            assertThat(replica.read(count -> count.value).join()).isEqualTo(53);
        }
        assertThat(hosts.get("n3").placement().get("imported")).containsExactlyElementsOf(THREE);
    }

    @Test
    @Tag("full")
    void javaAndTheCommandLineReadEachOthersBackups() throws IOException {
        RaftGroups n1 = hosts.get("n1");
        n1.backup(data).join();
        String encrypted = data.resolve("a.backup").toString();
        assertThat(Cli.run("backup", "inspect", encrypted).exitCode()).isNotZero();
        Path key = Files.writeString(Files.createTempFile(data, "backup", ".key"), KEY);
        Cli.run("backup", "inspect", encrypted, "--key-file=" + key).succeeded();
        increment();
        balsa("backup save --plaintext --group a " + data.resolve("plain")).succeeded();

        n1.restore("a", Path.of(encrypted)).join();
        // Before the former hosts have their replicas again.
        n1.restore("a", data.resolve("plain")).join();
        n1.recover("a").join();
        await().until(() ->
                n1.group("a", Count.class).orElseThrow().status().voters().size() == 3);
        awaitRestoredOnAll(2);
    }

    @Test
    @Tag("full")
    void hostsAreAddedDrainedReplacedAndRemoved() {
        assertThat(balsa("host drain n3").exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        open("n4");
        balsa("host add n4 " + address("n4")).succeeded();
        assertThat(balsa("host drain n3").err()).contains("moved 1 of 1 replicas");
        assertThat(balsa("host list").succeeded()).containsPattern("n3 .* draining +yes +0");
        assertThat(balsa("host remove n3 --output=json").json()).containsEntry("event", "removed");

        hosts.remove("n4").close();
        ports.put("n5", ports.get("n4"));
        open("n5");
        balsa("host replace n4 --with n5").succeeded();
        assertThat(balsa("host list").succeeded()).contains("n5").doesNotContain("n3", "n4");
        balsa("health --wait 1m").succeeded();
        balsa("health --wait 1m --group a").succeeded();
    }

    @ParameterizedTest
    @CsvSource({"n1", "n2", "n3"})
    @Tag("full")
    void eachCommandWorksAfterItsOppositeAndIsRepeatable(String asked) {
        String addN3 = "member add n3 " + address("n3") + " --group=a";
        for (String row : List.of(
                "leader transfer --to=n1 --group=a -> n1 n2 n3",
                "member remove n3 --group=a -> n1 n2",
                addN3 + " -> n1 n2 n3",
                "member promote n3 --group=a -> n1 n2 n3",
                "member update n3 " + address("n3") + " --group=a -> n1 n2 n3",
                "backup save --plaintext --group=a " + data.resolve("one.backup") + " -> n1 n2 n3",
                "member remove n3 --group=a -> n1 n2",
                "host drain n3 -> n1 n2",
                "host add n3 " + address("n3") + " -> n1 n2",
                addN3 + " -> n1 n2 n3",
                "host remove n3 -> n1 n2",
                "host add n3 " + address("n3") + " -> n1 n2",
                addN3 + " -> n1 n2 n3",
                "member replace n2 n3 --group=a -> n1 n3",
                "host replace n3 --with=n2 -> n1 n2",
                "backup save --plaintext --all-groups " + data + " -> n1 n2")) {
            String[] cells = row.split(" -> ", -1);
            for (int round = 0; round < 2; round++) {
                balsa(cells[0], "node", address(asked)).succeeded();
                RaftGroup<Count> group = hosts.get("n1").group("a", Count.class).orElseThrow();
                assertThat(group.read(count -> count.value).join()).isOne();
                assertThat(group.status().configuration().members())
                        .as(row)
                        .map(id -> id.name())
                        .containsExactly(cells[1].split(" ", -1));
            }
        }
        assertThat(data.resolve("one.backup")).isNotEmptyFile();
        assertThat(data.resolve("a.backup")).isNotEmptyFile();
    }

    @Test
    @Tag("full")
    void abandonWorksAfterAddAndIsRepeatable() throws IOException {
        for (String asked : List.of("n1", "n2")) {
            open("n4");
            balsa("host add n4 " + address("n4"), "node", address(asked)).succeeded();
            assertThat(hosts.get(asked).hosts().list()).contains("n4");
            hosts.remove("n4").close();
            StoreDirectory.delete(data.resolve("n4"));
            for (int round = 0; round < 2; round++) {
                balsa("host abandon --yes n4", "node", address(asked)).succeeded();
                assertThat(hosts.get(asked).hosts().list()).containsExactlyElementsOf(THREE);
            }
        }
        increment();
    }
}
