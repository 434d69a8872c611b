package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with new addresses, for example after a restore from a backup, in another network or in a new container. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class MovedClusterTest {
    private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    @TempDir
    Path temporary;

    /** The present addresses of each node. */
    private final Map<String, String> addresses = new TreeMap<>();

    private final Map<String, Integer> clientPorts = new TreeMap<>();
    /** The addresses in the configuration of each node. */
    private final Map<String, Map<String, String>> files = new TreeMap<>();

    private final Map<String, CoordinationNode> running = new TreeMap<>();

    @AfterEach
    void stopAll() {
        running.values().forEach(CoordinationNode::close);
        running.clear();
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(PATIENCE).pollInterval(Duration.ofMillis(20));
    }

    private void move(String... ids) {
        List<Integer> ports = LocalPorts.free(2 * ids.length);
        for (int i = 0; i < ids.length; i++) {
            addresses.put(ids[i], "127.0.0.1:" + ports.get(2 * i));
            clientPorts.put(ids[i], ports.get(2 * i + 1));
        }
    }

    private void writeFile(String id) {
        files.put(id, Map.copyOf(addresses));
    }

    private CoordinationNode start(String id) {
        CoordinationNode.Builder builder = builder(id);
        CoordinationNode node = builder.start();
        running.put(id, node);
        return node;
    }

    private CoordinationNode.Builder builder(String id) {
        CoordinationNode.Builder builder = CoordinationNode.builder(id)
                .clusterId("test")
                .clientPort(clientPorts.get(id))
                .heartbeatInterval(Duration.ofMillis(50))
                .electionTimeout(Duration.ofMillis(300))
                .compaction(new CompactionPolicy(1 << 20, 10, 0))
                .dataDirectory(temporary.resolve(id));
        files.get(id).forEach(builder::member);
        return builder;
    }

    private void stop(String id) {
        running.remove(id).close();
    }

    /** Starts the founders and writes enough for a snapshot, which keeps their addresses. */
    private void found() {
        move("n1", "n2", "n3");
        FOUNDERS.forEach(this::writeFile);
        FOUNDERS.forEach(this::start);
        try (Session session = connect()) {
            for (int i = 0; i < 20; i++) {
                session.keyValues().put("key" + i, "value" + i);
            }
        }
        await("snapshots").until(() -> running.values().stream()
                .allMatch(node -> node.status().snapshotIndex() > 0));
    }

    private Session connect() {
        return Session.connect(
                clientPorts.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")),
                SessionOptions.builder().requestTimeout(PATIENCE).build());
    }

    private CoordinationNode awaitLeader() {
        return await("a leader")
                .until(
                        () -> running.values().stream()
                                .filter(node -> node.status().role() == Role.LEADER)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /**
     * Checks that a write is acknowledged and applied by all running nodes, and that all of them know the client address of
     * the leader.
     */
    private void assertServes() {
        try (Session session = connect()) {
            assertThat(session.keyValues().get("key7"))
                    .hasValueSatisfying(value -> assertThat(value.text()).isEqualTo("value7"));
            long written = session.keyValues().put("after", "the move");
            await("all nodes to follow").until(() -> running.values().stream()
                    .allMatch(node -> node.status().lastApplied() >= written));
        }
        await("the leader's address").until(() -> {
            Optional<String> leader = Optional.of(awaitLeader().clientAddress());
            return running.values().stream().allMatch(node -> node.status()
                    .leader()
                    .map(LeaderHint::clientAddress)
                    .equals(leader));
        });
    }

    /** The leader does not know by itself at which address the others reach it. */
    private void awaitCorrectedAddresses() {
        await("the configuration to have the present addresses").until(() -> {
            CoordinationNode leader = awaitLeader();
            Map<NodeId, String> known = leader.members().addresses();
            return addresses.entrySet().stream()
                    .allMatch(member -> member.getKey().equals(leader.id().value())
                            || member.getValue().equals(known.get(NodeId.of(member.getKey()))));
        });
    }

    @Test
    void allNodesMoveAtOnce() {
        found();
        FOUNDERS.forEach(this::stop);
        move("n1", "n2", "n3");
        FOUNDERS.forEach(this::writeFile);
        FOUNDERS.forEach(this::start);
        assertServes();
        awaitCorrectedAddresses();
    }

    @Test
    void oneNodeMovesAndTheFilesOfTheOthersStayAsTheyAre() {
        found();
        String moved = awaitLeader().id().value();
        stop(moved);
        move(moved);
        writeFile(moved);
        start(moved);
        assertServes();
        awaitCorrectedAddresses();
    }

    @Test
    void twoNodesSwapTheirAddresses() {
        found();
        stop("n1");
        stop("n2");
        String first = addresses.get("n1");
        addresses.put("n1", addresses.get("n2"));
        addresses.put("n2", first);
        writeFile("n1");
        writeFile("n2");
        start("n1");
        start("n2");
        assertServes();
        awaitCorrectedAddresses();
    }

    @Test
    void aLearnerMoves() {
        found();
        move("n4");
        writeFile("n4");
        running.put("n4", builder("n4").join().start());
        MembershipChange add = new MembershipChange.AddLearner(NodeId.of("n4"), addresses.get("n4"));
        await("n4 to be added")
                .until(() -> CoordinationNodeAccess.running(awaitLeader())
                                .raft()
                                .changeMembership(add)
                                .join()
                        instanceof ClientResponse.Done);
        assertServes();
        stop("n4");
        move("n4");
        writeFile("n4");
        start("n4");
        assertServes();
        awaitCorrectedAddresses();
        // Its old address is free for another node.
        assertThat(awaitLeader().members().isLearner(NodeId.of("n4"))).isTrue();
    }
}
