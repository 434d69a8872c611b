package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data, backups and exports of released versions open completely, also on other addresses. */
@Tag("slow")
class ReleasedDataTest {
    private static final String ADMINISTRATOR = "administrator";
    private static final String WRITER = "writer of shop/ and of sagas";

    @TempDir
    private Path directory;

    private ExpectedState expected;

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withCluster")
    void theDataOfAClusterOpensWhole(Release release) throws Exception {
        expected = ExpectedState.of(release);
        try (ReleasedCluster cluster = ReleasedCluster.start(release, directory, expected.formerPorts());
                Session session = expected.connect(cluster.addresses(), ADMINISTRATOR)) {
            expected.assertKeys(session, false);
            expected.assertCounters(session);
            expected.assertServices(session);
            expected.assertLocksAreHeld(session);
            cluster.nodes().forEach(expected::assertTokensAt);
            assertUsersTransactionsAndSaga(release, cluster, session, List.of("commit", "undo"));
            assertGeneration(cluster, false);
            continuePartitions(release, cluster, false);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withBackup")
    void aBackupRestoresEverythingButTheLocks(Release release) throws Exception {
        expected = ExpectedState.of(release);
        Path data = restore(release, "released.backup");
        try (ReleasedCluster cluster = ReleasedCluster.ofOneNode("restored", data);
                Session session = expected.connect(cluster.addresses(), ADMINISTRATOR)) {
            expected.assertKeys(session, false);
            expected.assertCounters(session);
            expected.assertLocksAreFree(session);
            assertUsersTransactionsAndSaga(release, cluster, session, List.of("undo", "commit"));
            assertGeneration(cluster, true);
            continuePartitions(release, cluster, true);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withThreeServers")
    void aBackupRestoresTheKeysOfItsTimeAndTheUser(Release release) throws IOException {
        expected = ExpectedState.of(release);
        try (ReleasedCluster cluster = ReleasedCluster.ofOneNode("restored", restore(release, "released.backup"));
                Session session = Session.connect(cluster.addresses(), expected.optionsForBackup());
                StateClient client = StateClient.connect(cluster.addresses(), expected.optionsForBackup())) {
            assertThat(expected.part("keysInBackup")).isNotEmpty();
            ExpectedState.assertKeys(session, expected.part("keysInBackup"), false);
            expected.assertTtls(session);
            expected.assertUsersInBackup(client);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withExport")
    void anExportIsImportedWithValuesAndTtls(Release release) throws IOException {
        try (ReleasedCluster cluster = ReleasedCluster.ofOneNode("imported", directory.resolve("n1"));
                Session session = ExpectedState.of(release).connect(cluster.addresses(), "nobody")) {
            Cli.runAt(
                            cluster.addresses(),
                            "kv",
                            "import",
                            release.file("shop.jsonl").toString(),
                            "--timeout=2m")
                    .succeeded();
            ExpectedState.of(release).assertKeys(session, true);
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withGroupBackups")
    void theBackupsOfGroupsRestoreTheirStates(Release release) throws Exception {
        program(release, "RestoredWords")
                .run(
                        restore(release, "memory.backup").toString(),
                        restore(release, "disk.backup").toString(),
                        Integer.toString(LocalPorts.free()));
    }

    /** Returns the data directory of the node {@code n1} of the cluster {@code restored}. */
    private Path restore(Release release, String backup) throws IOException {
        Path data = directory.resolve("from-" + backup);
        Path config = Files.writeString(
                directory.resolve("balsa.yaml"),
                "{node: {id: n1, data_directory: '" + data
                        + "'}, cluster: {id: restored}, nodes: [{id: n1, address: 127.0.0.1, port: " + LocalPorts.free()
                        + "}]}");
        Cli.run("backup", "restore", release.file(backup).toString(), "--config", config.toString())
                .succeeded();
        return data;
    }

    private ReleasedProgram program(Release release, String name) throws IOException {
        return ReleasedProgram.compile(
                release.file("programs/" + name + ".java"), Files.createDirectory(directory.resolve(name)));
    }

    private void assertGeneration(ReleasedCluster cluster, boolean isRestored) {
        String released = expected.string("generation");
        if (released == null) {
            return;
        }
        for (CoordinationNode node : cluster.nodes()) {
            String found = Long.toUnsignedString(node.generation());
            if (isRestored) {
                assertThat(found).isNotIn("0", released);
            } else {
                assertThat(found).isEqualTo(released);
            }
        }
    }

    /** A restored cluster has the checkpoints, but no owners. */
    @SuppressWarnings("unchecked")
    private void continuePartitions(Release release, ReleasedCluster cluster, boolean isRestored) throws Exception {
        Map<String, Object> groups = expected.part("partitions");
        for (String name : groups.keySet()) {
            var found = (List<Map<String, Object>>) run(cluster, "partition", "show", name, "--output=json")
                    .json()
                    .get("partitions");
            assertThat(found)
                    .as(name)
                    .zipSatisfy((List<Map<String, Object>>) groups.get(name), (partition, released) -> {
                        Map<String, Object> fields = new HashMap<>(released);
                        if (isRestored) {
                            fields.put("owner", null);
                            fields.put("token", null);
                        }
                        assertThat(partition).containsAllEntriesOf(fields);
                    });
        }
        if (!groups.isEmpty()) {
            program(release, "StoredPartitions").run(cluster.addresses());
        }
    }

    /** Checks those that the release has. */
    private void assertUsersTransactionsAndSaga(
            Release release, ReleasedCluster cluster, Session session, List<String> decisions) throws Exception {
        if (expected.login(WRITER).isPresent()) {
            assertUsers(cluster);
        }
        if (!expected.prepared().isEmpty()) {
            finishPreparedTransactions(cluster, session, decisions);
        }
        if (!expected.part("saga").isEmpty()) {
            finishSaga(release, cluster);
        }
    }

    private void assertUsers(ReleasedCluster cluster) {
        Users.All all;
        try (StateClient client = StateClient.connect(cluster.addresses(), expected.options(ADMINISTRATOR))) {
            all = client.users().list();
        }
        Users.User writer = all.users().stream()
                .filter(user ->
                        user.name().equals(expected.login(WRITER).orElseThrow().get(0)))
                .findFirst()
                .orElseThrow();
        assertThat(all.users()).hasSize(2);
        assertThat(writer.roles()).hasSize(1);
        assertThat(all.roles()).extracting(Users.Role::name).containsAll(writer.roles());
        try (Session session = expected.connect(cluster.addresses(), WRITER)) {
            session.keyValues().put("shop/new", "allowed");
            assertThatThrownBy(() -> session.keyValues().put("other", "denied"))
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    /** @param decisions one per transaction, for those whose decision the release leaves open */
    private void finishPreparedTransactions(ReleasedCluster cluster, Session session, List<String> decisions)
            throws IOException {
        assertThat(expected.prepared()).hasSameSizeAs(decisions);
        List<String> accounts = new ArrayList<>();
        for (int i = 0; i < decisions.size(); i++) {
            ExpectedState prepared = expected.prepared().get(i);
            String decision = Objects.requireNonNullElse(prepared.string("end"), decisions.get(i));
            Map<String, Object> after = prepared.part("after").isEmpty()
                    ? Map.of(prepared.string("key"), prepared.string("after " + decision))
                    : prepared.part("after");
            String account = Collections.min(after.keySet());
            accounts.add(account);
            assertThat(run(cluster, "prepared", "list").succeeded()).contains(prepared.string("id"));
            assertThat(run(cluster, Duration.ofMillis(200), "kv", "get", account)
                            .exitCode())
                    .as("a read waits for the decision")
                    .isNotZero();
            prepared.part("local read before").forEach((key, before) -> await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(session.keyValues()
                                    .get(key, ReadConsistency.LOCAL)
                                    .map(KeyValue::text))
                            .contains((String) ((Map<?, ?>) before).get("value"))));
            run(cluster, "prepared", decision, prepared.string("id")).succeeded();
            // A TTL that ran out while its key was locked takes effect with a later entry.
            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> ExpectedState.assertKeys(session, after, false));
        }
        assertThat(run(cluster, "kv", "list", "account/").succeeded()).contains(accounts);
    }

    private void finishSaga(Release release, ReleasedCluster cluster) throws Exception {
        Map<String, Object> saga = expected.part("saga");
        String name = saga.get("name") + "/" + saga.get("id");
        assertThat(run(cluster, "saga", "show", name, "--output=json").json()).containsAllEntriesOf(saga);
        run(cluster, "saga", "retry", name).succeeded();
        List<String> login = expected.login(WRITER).orElseThrow();
        program(release, "WaitingSaga").run(cluster.addresses(), login.get(0), login.get(1));
    }

    private Cli.Result run(ReleasedCluster cluster, String... command) throws IOException {
        return run(cluster, Duration.ofMinutes(2), command);
    }

    /** Runs a command as the administrator, if the cluster has users. */
    private Cli.Result run(ReleasedCluster cluster, Duration timeout, String... command) throws IOException {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("--timeout=" + timeout.toMillis() + "ms");
        Optional<List<String>> login = expected.login(ADMINISTRATOR);
        if (login.isPresent()) {
            Path password =
                    Files.writeString(directory.resolve("password"), login.get().get(1));
            all.addAll(List.of("--user=" + login.get().get(0), "--password-file=" + password));
        }
        return Cli.runAt(cluster.addresses(), all.toArray(String[]::new));
    }
}
