package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.TestCluster.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Real nodes on TCP whose logs disagree on the configuration, so that only a server without a vote can win an election. */
class DividedMajorityTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");

    private final Map<NodeId, HostAndPort> addresses = new HashMap<>();
    private final List<RaftNode> nodes = new ArrayList<>();

    DividedMajorityTest() {
        for (NodeId id : List.of(N1, N2, N3, N4)) {
            addresses.put(id, new HostAndPort("127.0.0.1", LocalPorts.free()));
        }
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(RaftNode::close);
    }

    /** The state of {@code learner-campaigns.txt}. n2 is down. */
    @Test
    void aLearnerWithTheNewestLogEndsTheDeadlock() {
        List<NodeId> voters = List.of(N1, N2, N3);
        Configuration first = new Configuration(voters, List.of(), List.of(N4), List.of(), Map.of());
        Configuration joint = new Configuration(List.of(N1, N2, N3, N4), voters, List.of(), List.of(), Map.of());
        start(N1, first, noOp(1, 1), configuration(2, 1, joint));
        start(N3, first, noOp(1, 1));
        start(N4, first, noOp(1, 1), noOp(2, 2));
        awaitCommitByAVoter();
    }

    /**
     * n2 appended the removal of n1 in term 1. n1 led term 2 with n3 and n4, and appended it again. n4 is down. n1 rejects n3,
     * and n3 rejects n2. So n1 must win, with the vote of n2.
     */
    @Test
    void aVoterWhoseRemovalIsNotCommittedIsLetIn() {
        List<NodeId> before = List.of(N1, N2, N3, N4);
        List<NodeId> after = List.of(N2, N3, N4);
        Configuration first = Configuration.of(before);
        LogEntry joint = configuration(2, 1, new Configuration(after, before, List.of(), List.of(), Map.of()));
        Configuration last = new Configuration(after, List.of(), List.of(), List.of(N1), Map.of());
        start(N2, first, noOp(1, 1), joint, configuration(3, 1, last));
        start(N3, first, noOp(1, 1), joint, noOp(3, 2));
        start(N1, first, noOp(1, 1), joint, noOp(3, 2), configuration(4, 2, last));
        awaitCommitByAVoter();
    }

    private void awaitCommitByAVoter() {
        await().atMost(PATIENCE)
                .until(() -> nodes.stream().map(RaftNode::status).anyMatch(DividedMajorityTest::leadsAndHasCommitted));
    }

    private static boolean leadsAndHasCommitted(NodeStatus status) {
        return status.role() == Role.LEADER
                && status.voters().contains(status.id())
                && status.commitIndex() == status.lastIndex();
    }

    private void start(NodeId id, Configuration first, LogEntry... entries) {
        TestLog log = new TestLog();
        log.append(List.of(entries));
        log.sync();
        TestHardState hardState = new TestHardState();
        hardState.save(new HardState(2, Optional.empty()));
        Map<NodeId, HostAndPort> peers = new HashMap<>(addresses);
        HostAndPort own = peers.remove(id);
        NodeIdentity identity = NodeIdentity.ofThisRun("test", id, NodeIdentity.randomId(), "");
        RaftNode node = RaftNode.builder(id)
                .initialConfiguration(first)
                .clusterId("test")
                .log(log)
                .hardState(hardState)
                .transport(new NettyTransport(identity, own, peers, TransportLimits.DEFAULT))
                .stateMachine(new TestMachine())
                .clock(SystemClock.INSTANCE)
                .options(TestCluster.patientOptions()
                        .electionTimeout(Duration.ofMillis(400))
                        .build())
                .build();
        nodes.add(node);
        node.start();
    }

    private static LogEntry noOp(long index, long term) {
        return new LogEntry(index, term, EntryType.NO_OP, 0, new byte[0]);
    }

    private static LogEntry configuration(long index, long term, Configuration configuration) {
        return new LogEntry(index, term, EntryType.CONFIGURATION, 0, configuration.encode());
    }
}
