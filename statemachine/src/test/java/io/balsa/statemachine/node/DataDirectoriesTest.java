package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data directories that are lost, empty, or old copies. The cluster recognizes them and loses no data. */
@Tag("slow")
class DataDirectoriesTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final SessionOptions PATIENT = SessionOptions.builder()
            .requestTimeout(Duration.ofSeconds(20))
            .ttl(LONG)
            .build();
    private static final SessionOptions HASTY =
            SessionOptions.builder().requestTimeout(Duration.ofSeconds(1)).build();

    @TempDir
    private Path directory;

    @Test
    @Tag("case-38")
    void twoWipedFoundersBeginNoClusterBesideTheOneThatRemembers() throws Exception {
        try (TestCluster cluster = TestCluster.durable(3, directory)) {
            LockGrant held = fill(cluster, "a");
            cluster.stop("n1");
            cluster.stop("n2");
            Path kept = directory.resolve("kept");
            for (String id : List.of("n1", "n2")) {
                Files.createDirectories(kept);
                Files.move(cluster.dataDirectory(id), kept.resolve(id));
                cluster.start(id);
            }
            for (String id : List.of("n1", "n2")) {
                Exclusion refused = excluded(cluster, id);
                assertThat(refused.reason()).isEqualTo(Exclusion.Reason.REFUSED);
                assertThat(refused.detail()).contains("wiped, copied or exchanged");
                NodeStatus status = cluster.node(id).status();
                assertThat(status.term()).as("never voted").isZero();
                assertThat(status.exclusion()).contains(refused);
            }
            assertThatThrownBy(() -> Session.connect(cluster.node("n1").clientAddress(), HASTY))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("refuse node n1");

            for (String id : List.of("n1", "n2")) {
                cluster.stop(id);
                delete(cluster.dataDirectory(id));
                Files.move(kept.resolve(id), cluster.dataDirectory(id));
                cluster.start(id);
            }
            assertIsAllThere(cluster, "a", held);
        }
    }

    @Test
    @Tag("case-38")
    @Tag("case-49")
    void aNodeThatLostItsDataComesBackUnderItsNameAndItsFormerDataDoNot() throws Exception {
        try (TestCluster cluster = TestCluster.durable(3, directory)) {
            LockGrant held = fill(cluster, "a");
            for (String lost : List.of("n1", "n2")) {
                Path former = directory.resolve("former-" + lost);
                cluster.stop(lost);
                Files.move(cluster.dataDirectory(lost), former);
                comeBack(cluster, lost);
                assertThat(members(cluster)).containsExactly("n1", "n2", "n3");

                cluster.stop(lost);
                Path present = directory.resolve("present-" + lost);
                Files.move(cluster.dataDirectory(lost), present);
                Files.move(former, cluster.dataDirectory(lost));
                cluster.start(lost);
                assertThat(excluded(cluster, lost).reason()).isEqualTo(Exclusion.Reason.REMOVED);
                assertThat(cluster.node(lost).mustStartAgain())
                        .as("it has data")
                        .isFalse();
                cluster.stop(lost);
                delete(cluster.dataDirectory(lost));
                Files.move(present, cluster.dataDirectory(lost));
                cluster.start(lost);
            }
            // The nodes that came back are a majority now.
            cluster.stop("n3");
            assertIsAllThere(cluster, "a", held);
        }
    }

    /** Starts a node with an empty directory, and lets it vote again when it has all data. */
    private static void comeBack(TestCluster cluster, String id) throws Exception {
        cluster.start(id);
        assertThat(excluded(cluster, id).reason()).isEqualTo(Exclusion.Reason.REFUSED);
        assertThat(cluster.node(id).mustStartAgain()).isTrue();
        cluster.stop(id);
        cluster.start(id);
        assertThat(cluster.node(id).status().exclusion()).map(Exclusion::reason).contains(Exclusion.Reason.WAITING);
        NodeId name = NodeId.of(id);
        change(cluster, new MembershipChange.AddLearner(name, ""));
        change(cluster, new MembershipChange.Replace(name, cluster.node(id).id()));
    }

    /** Asks the present leader until it has made a change. */
    private static void change(TestCluster cluster, MembershipChange change) {
        Awaitility.await()
                .atMost(TestTimeouts.DEFAULT)
                .until(() -> CoordinationNodeAccess.running(cluster.node(cluster.awaitLeader()))
                                .raft()
                                .changeMembership(change)
                                .get()
                        instanceof ClientResponse.Done);
    }

    private static List<String> members(TestCluster cluster) {
        return cluster.node(cluster.awaitLeader()).members().voters().stream()
                .map(NodeId::name)
                .toList();
    }

    @Test
    @Tag("case-91")
    void anOldCopyOfADirectoryIsRefusedAndNothingIsLost() throws Exception {
        try (TestCluster cluster = TestCluster.durable(3, directory)) {
            cluster.awaitLeader();
            cluster.stop("n1");
            Path copy = directory.resolve("copy");
            copy(cluster.dataDirectory("n1"), copy);
            cluster.start("n1");
            awaitHasMet(cluster, "n3", "n1");
            cluster.stop("n3");
            LockGrant held = fill(cluster, "b");
            cluster.stop("n1");
            cluster.stop("n2");
            Path latest = directory.resolve("latest");
            Files.move(cluster.dataDirectory("n1"), latest);
            Files.move(copy, cluster.dataDirectory("n1"));
            cluster.start("n1");
            cluster.start("n3");
            Exclusion refused = excluded(cluster, "n1");
            assertThat(refused.reason()).isEqualTo(Exclusion.Reason.REFUSED);
            assertThat(refused.detail()).contains("an old copy", "start it with the latest directory");

            cluster.start("n2");
            assertIsAllThere(cluster, "b", held);
            assertThat(cluster.node("n1").status().exclusion()).contains(refused);

            cluster.stop("n1");
            delete(cluster.dataDirectory("n1"));
            Files.move(latest, cluster.dataDirectory("n1"));
            cluster.start("n1");
            Awaitility.await()
                    .atMost(TestTimeouts.DEFAULT)
                    .until(() -> cluster.node("n1").status().leader().isPresent());
        }
    }

    @Test
    void aNewClusterBeginsWhenAllItsNodesHaveMet() {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            cluster.start("n1");
            cluster.start("n2");
            Awaitility.await().atMost(TestTimeouts.DEFAULT).untilAsserted(() -> assertThat(
                            cluster.node("n1").status().exclusion())
                    .hasValueSatisfying(waiting -> {
                        assertThat(waiting.reason()).isEqualTo(Exclusion.Reason.WAITING);
                        assertThat(waiting.detail())
                                .startsWith(
                                        "node n1 waits for n3: a new cluster begins when all nodes that found it have"
                                                + " met once; can't connect to node n3 at ");
                    }));
            assertThat(cluster.node("n1").status().term()).isZero();
            // The cluster is new and no node has promised anything, so this node may begin again.
            cluster.stop("n2");
            delete(cluster.dataDirectory("n2"));
            cluster.start("n2");
            cluster.start("n3");
            fill(cluster, "a");
            // Two nodes are enough to serve, and the third one may still have to meet them.
            Awaitility.await().atMost(TestTimeouts.DEFAULT).untilAsserted(() -> assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.status().exclusion()).isEmpty()));
        }
    }

    @Test
    void aClusterBeginsWithoutAnAbsentFounderAndRefusesItLater() throws Exception {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            cluster.describe(node -> node.unsafeFoundWithout("n3"));
            cluster.start("n1");
            cluster.start("n2");
            LockGrant held = fill(cluster, "a");
            cluster.describe(node -> node);
            cluster.start("n3");
            assertThat(excluded(cluster, "n3").reason()).isEqualTo(Exclusion.Reason.REFUSED);
            assertIsAllThere(cluster, "a", held);
        }
    }

    /** If the backups of the nodes were taken one after the other, the newest one has the data of all others. */
    @Test
    @Tag("case-91")
    void aClusterIsRestoredFromBackupsTakenOneNodeAfterTheOther() {
        LockGrant held;
        try (TestCluster cluster = TestCluster.durable(3, directory)) {
            held = fill(cluster, "a");
            for (String id : List.of("n1", "n2", "n3")) {
                cluster.stop(id);
                copy(cluster.dataDirectory(id), directory.resolve("backup-" + id));
                cluster.start(id);
                cluster.awaitLeader();
            }
        }
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            for (String id : List.of("n1", "n2", "n3")) {
                delete(cluster.dataDirectory(id));
                try (StoppedNode backup = StoppedNode.open(directory.resolve("backup-n3"))) {
                    backup.restoreTo(cluster.dataDirectory(id), "test", NodeId.of(id));
                }
            }
            for (String id : List.of("n1", "n2", "n3")) {
                cluster.start(id);
            }
            assertIsAllThere(cluster, "a", held);
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.status().exclusion()).isEmpty());
        }
    }

    /** Writes a key and acquires a lock, which stays held although the session is not closed. */
    private static LockGrant fill(TestCluster cluster, String key) {
        // Not closed, since that would release the lock.
        Session session = Session.connect(cluster.clientAddresses(), PATIENT);
        session.keyValues().put(key, "there");
        return session.locks().acquire("orders", LONG, Duration.ZERO).orElseThrow();
    }

    private static void assertIsAllThere(TestCluster cluster, String key, LockGrant held) {
        try (Session session = Session.connect(cluster.clientAddresses(), PATIENT)) {
            assertThat(session.keyValues().get(key)).isPresent();
            assertThat(session.locks().show("orders").holders())
                    .singleElement()
                    .satisfies(holder -> assertThat(holder.id()).isEqualTo(held.id()));
            assertThat(session.locks().acquire("orders", LONG, Duration.ZERO)).isEmpty();
        }
    }

    private static Exclusion excluded(TestCluster cluster, String id) throws Exception {
        return cluster.node(id).excluded().get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
    }

    /** Waits until a node has stored the present mark of another node's directory. */
    private static void awaitHasMet(TestCluster cluster, String id, String other) throws IOException {
        String lineage = Files.readAllLines(cluster.dataDirectory(other).resolve("node.properties")).stream()
                .filter(line -> line.startsWith("lineage="))
                .findFirst()
                .orElseThrow()
                .substring("lineage=".length());
        Path known = cluster.dataDirectory(id).resolve("known-peers-lineages");
        Awaitility.await()
                .atMost(TestTimeouts.DEFAULT)
                .until(() -> Files.exists(known) && Files.readString(known).contains(lineage));
    }

    private static void copy(Path from, Path to) {
        forEach(from, Comparator.naturalOrder(), file -> Files.copy(file, to.resolve(from.relativize(file))));
    }

    private static void delete(Path from) {
        forEach(from, Comparator.reverseOrder(), Files::delete);
    }

    private interface FileAction {
        void on(Path file) throws IOException;
    }

    private static void forEach(Path from, Comparator<Path> order, FileAction action) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.sorted(order).toList()) {
                action.on(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
