package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node of a cluster knew only itself. Others were added later, and it loses its data while they are down. */
class LostFirstNodeTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final Duration LONG = Duration.ofMinutes(10);

    private final List<Integer> ports = LocalPorts.free(3);
    private final Map<String, CoordinationNode> running = new TreeMap<>();

    @TempDir
    private Path data;

    @AfterEach
    void stopAll() {
        running.values().forEach(CoordinationNode::close);
    }

    private String address(String id) {
        return "127.0.0.1:" + ports.get(id.charAt(1) - '1');
    }

    /** Starts a node that lists the first one and itself. */
    private CoordinationNode start(String id) {
        CoordinationNode.Builder builder = CoordinationNode.builder(id)
                .member("n1", address("n1"))
                .electionTimeout(Duration.ofMillis(300))
                .dataDirectory(data.resolve(id));
        if (!id.equals("n1")) {
            builder.member(id, address(id)).join();
        }
        CoordinationNode node = builder.start();
        running.put(id, node);
        return node;
    }

    private void stop(String id) {
        running.remove(id).close();
    }

    private Path file() {
        return data.resolve("n1.members");
    }

    private void loseDataOf(String id) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve(id))) {
            files.sorted(Comparator.reverseOrder()).forEach(LostFirstNodeTest::delete);
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asks each node until the leader has made the change. */
    private void change(MembershipChange change) {
        await().atMost(PATIENCE).until(() -> running.values().stream()
                .anyMatch(node -> CoordinationNodeAccess.running(node)
                                .raft()
                                .changeMembership(change)
                                .join()
                        instanceof ClientResponse.Done));
    }

    private void addOthers() {
        for (String id : List.of("n2", "n3")) {
            start(id);
            change(new MembershipChange.AddLearner(NodeId.of(id), address(id)));
            change(new MembershipChange.Promote(NodeId.of(id)));
        }
    }

    private LockGrant lock(String id) {
        // Not closed, since that would release the lock. It lives on without its node, for longer than the test.
        Session session =
                running.get(id).openSession(SessionOptions.builder().ttl(LONG).build());
        return session.locks().acquire("orders", LONG, Duration.ZERO).orElseThrow();
    }

    private void assertHeld(LockGrant held) {
        try (Session session = running.get("n1").openSession()) {
            assertThat(session.locks().show("orders").holders())
                    .singleElement()
                    .satisfies(holder -> assertThat(holder.id()).isEqualTo(held.id()));
        }
    }

    /** The others are up: they refuse the node, which then comes back under its name. */
    private void letBackIn() {
        NodeId former = running.get("n2").members().voters().get(0);
        assertThat(former.name()).isEqualTo("n1");
        await().atMost(PATIENCE).until(() -> running.get("n1").mustStartAgain());
        stop("n1");
        start("n1");
        change(new MembershipChange.AddLearner(NodeId.of("n1"), ""));
        change(new MembershipChange.Replace(former, running.get("n1").id()));
    }

    @Test
    @Tag("case-96")
    void itFoundsNoSecondClusterAndComesBackEachTime() throws Exception {
        start("n1").awaitReady(PATIENCE);
        assertThat(file()).doesNotExist();
        addOthers();
        LockGrant held = lock("n2");
        // The second time, the node has another id, under which it waits for its data at first.
        for (int time = 1; time <= 2; time++) {
            List.of("n1", "n2", "n3").forEach(this::stop);
            loseDataOf("n1");
            Exclusion waits = start("n1").status().exclusion().orElseThrow();
            assertThat(waits.reason()).isEqualTo(Exclusion.Reason.WAITING);
            assertThat(waits.detail())
                    .startsWith("node n1 waits for n2, n3")
                    .contains("by " + file() + " it was in cluster 'balsa' with n2, n3")
                    .contains("balsa member restore n1");
            start("n2");
            start("n3");
            letBackIn();
            assertHeld(held);
        }
    }

    @Test
    @Tag("case-96")
    void aNodeThatWasAlwaysAloneFoundsAgain() throws Exception {
        start("n1").awaitReady(PATIENCE);
        lock("n1");
        stop("n1");
        loseDataOf("n1");
        start("n1").awaitReady(PATIENCE);
        lock("n1");
        assertThat(file()).doesNotExist();
    }

    @Test
    @Tag("case-96")
    void withoutTheFileItFoundsAgain() throws Exception {
        start("n1").awaitReady(PATIENCE);
        addOthers();
        List.of("n1", "n2", "n3").forEach(this::stop);
        loseDataOf("n1");
        start("n1");
        assertThat(running.get("n1").status().exclusion()).isPresent();
        stop("n1");
        loseDataOf("n1");
        Files.delete(file());
        start("n1").awaitReady(PATIENCE);
    }
}
