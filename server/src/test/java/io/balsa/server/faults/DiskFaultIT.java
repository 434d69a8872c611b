package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.AcknowledgedWrites;
import io.balsa.server.support.Agreement;
import io.balsa.server.support.Cli;
import io.balsa.server.support.FailingDisk;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.NodeView;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes whose syncs fail or hang in the system call, as on a failing disk. */
@Tag("processes")
class DiskFaultIT {
    /** The timeout of a write that can't be acknowledged. */
    private static final SessionOptions IMPATIENT = SessionOptions.builder()
            .requestTimeout(Duration.ofSeconds(2))
            .openTimeout(JarProcess.PATIENCE)
            .build();

    @TempDir
    private static Path directory;

    private static JarCluster cluster;

    @BeforeAll
    static void start() {
        cluster = JarCluster.of(directory, 3);
        cluster.runAsInstalled();
        cluster.startAll();
        Agreement.await(cluster);
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    /** Each test finds all nodes running and agreeing. */
    @AfterEach
    void heal() {
        cluster.startAll();
        Agreement.await(cluster);
    }

    @Test
    @Tag("case-28")
    void aFollowerWhoseSyncFailsAcknowledgesNothingAndEnds() {
        cluster.put("follower", "before");
        String leader = cluster.awaitLeader();
        String failing = other(leader);
        // The third node is down, so an entry is only committed with the node whose disk fails.
        cluster.kill(other(leader, failing));
        try (Session session = Session.connect(cluster.addresses(), IMPATIENT);
                FailingDisk disk = FailingDisk.failSyncs(cluster.node(failing), directory)) {
            assertThatThrownBy(() -> session.keyValues().put("not acknowledged", "by any node"))
                    .isInstanceOf(RequestException.class);
            assertHalted(cluster.awaitEnd(failing));
            assertNeverRetried(disk);
        }

        cluster.startAll();
        Agreement.await(cluster);
        assertThat(cluster.cli("kv", "get", "follower").out()).isEqualTo("before\n");
    }

    @Test
    @Tag("case-28")
    void aLeaderWhoseSyncFailsEndsAndTheOthersGoOn() {
        try (AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "leader/")) {
            writes.awaitMore(50);
            String leader = cluster.awaitLeader();
            try (FailingDisk disk = FailingDisk.failSyncs(cluster.node(leader), directory)) {
                assertHalted(cluster.awaitEnd(leader));
                assertNeverRetried(disk);
            }
            writes.awaitMore(50);
            cluster.start(leader);
            writes.awaitMore(50);
            writes.stop();
            writes.verify();
        }
    }

    @Test
    @Tag("case-3")
    @Tag("case-28")
    void aNodeThatCannotSaveItsVoteGivesNone() {
        cluster.put("vote", "before");
        String leader = cluster.awaitLeader();
        String failing = other(leader);
        String witness = other(leader, failing);
        Path hardState = cluster.dataDirectory(failing).resolve("hard-state.tmp");
        try (FailingDisk disk = FailingDisk.failSyncsOf(hardState, cluster.node(failing), directory)) {
            cluster.kill(leader);
            Cli.Result ended = cluster.awaitEnd(failing);
            assertHalted(ended);
            assertThat(ended.err()).contains("hard-state");
            assertNeverRetried(disk);
        }
        // No node could have been elected without this vote. The other node names the killed leader until its own
        // election
        // timeout is over.
        try (NodeView view = cluster.view(witness)) {
            NodeStatus status = await("the witness misses its leader")
                    .atMost(JarProcess.PATIENCE)
                    .until(
                            () -> view.status().orElseThrow(),
                            now -> now.leader().isEmpty() || now.role() == Role.LEADER);
            assertThat(status.role()).isNotEqualTo(Role.LEADER);
        }

        cluster.startAll();
        Agreement.await(cluster);
        assertThat(cluster.cli("kv", "get", "vote").out()).isEqualTo("before\n");
    }

    @Test
    @Tag("case-11")
    void leadershipMovesWhenTheLeadersDiskHangs() {
        try (AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "hanging/")) {
            writes.awaitMore(50);
            String leader = cluster.awaitLeader();
            try (FailingDisk disk = FailingDisk.hangSyncs(cluster.node(leader), directory)) {
                await("another leads")
                        .atMost(JarProcess.PATIENCE)
                        .until(cluster::awaitLeader, now -> !now.equals(leader));
                writes.awaitMore(50);
                assertThat(disk.files()).as("syncs that came back").isEmpty();
            }
            // The disk works again, and the node catches up.
            writes.awaitMore(50);
            writes.stop();
            writes.verify();
        }
    }

    @Test
    void aFollowerWhoseDiskHangsUnderFewWritesIsNamedAndDoesNotCountAsWorking() {
        String leader = cluster.awaitLeader();
        String hung = other(leader);
        try (FailingDisk disk = FailingDisk.hangSyncs(cluster.node(hung), directory)) {
            cluster.put("hung follower", "one write");
            Cli.Result health = await().atMost(JarProcess.PATIENCE)
                    .until(() -> cluster.cli("health", "--survives", "1"), result -> result.out()
                            .contains("the disk of its log"));
            assertThat(health.exitCode()).as(health.err()).isEqualTo(ExitCode.UNHEALTHY.code());
            assertThat(health.out()).contains("node " + hung + " has ");
            HttpApiClient http = HttpApiClient.of(cluster.httpAddress(leader));
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> http.get("/v1/health?survives=1").status() == 503);
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> cluster.node(hung).err().contains("the disk of its log"));
            assertThat(disk.files()).as("syncs that came back").isEmpty();
        }
        assertThat(cluster.cli("health", "--wait", "1m").exitCode()).isZero();
    }

    @Test
    @Tag("case-28")
    void aNodeThatCannotSyncASnapshotKeepsItsLogAndGoesOn() throws IOException {
        String leader = cluster.awaitLeader();
        String failing = other(leader);
        cluster.kill(failing);
        cluster.setSnapshotEntries(40);
        JarProcess process = cluster.start(failing);
        cluster.setSnapshotEntries(100_000);
        try (AcknowledgedWrites fill = AcknowledgedWrites.begin(cluster, "before the snapshot/")) {
            fill.awaitMore(60);
            fill.stop();
        }
        await().atMost(JarProcess.PATIENCE).until(() -> statusOf(failing).snapshotIndex() > 0);
        Agreement.await(cluster);
        NodeStatus before = statusOf(failing);
        Path data = cluster.dataDirectory(failing);
        Set<Path> log = filesIn(data.resolve("log"));
        List<Path> next = LongStream.rangeClosed(1, 500)
                .mapToObj(more -> data.resolve("snapshots")
                        .resolve("%020d-%d.snapshot.writing".formatted(before.snapshotIndex() + more, before.term())))
                .toList();
        try (FailingDisk disk = FailingDisk.failSyncsOf(next, process, directory);
                AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "snapshot/")) {
            await().atMost(JarProcess.PATIENCE).until(() -> process.err().contains("no snapshot at index"));
            writes.awaitMore(50);
            writes.stop();
            NodeStatus after = statusOf(failing);
            assertThat(after.snapshotIndex()).isEqualTo(before.snapshotIndex());
            assertThat(after.firstIndex()).isEqualTo(before.firstIndex());
            assertThat(after.lastApplied()).isGreaterThan(before.lastApplied());
            assertThat(filesIn(data.resolve("log"))).containsAll(log);
            assertNeverRetried(disk);
            // The node starts with its present data, and nothing was lost.
            cluster.kill(failing);
            cluster.start(failing);
            writes.verify();
        }
        assertThat(process.err()).contains("trying again later; the log grows meanwhile");
    }

    private static NodeStatus statusOf(String id) {
        try (NodeView view = cluster.view(id)) {
            return view.status().orElseThrow();
        }
    }

    private static Set<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.collect(Collectors.toSet());
        }
    }

    private static String other(String... thanThese) {
        return cluster.ids().stream()
                .filter(id -> !List.of(thanThese).contains(id))
                .findFirst()
                .orElseThrow();
    }

    private static void assertHalted(Cli.Result ended) {
        assertThat(ended.exitCode()).as(ended.err()).isEqualTo(ExitCode.NODE_HALTED.code());
        assertThat(ended.err()).contains("halted: ").contains("Input/output error");
    }

    /** No failed sync was repeated. A second sync may succeed although the pages of the first one are lost. */
    private static void assertNeverRetried(FailingDisk disk) {
        assertThat(disk.files()).isNotEmpty().doesNotHaveDuplicates();
    }
}
