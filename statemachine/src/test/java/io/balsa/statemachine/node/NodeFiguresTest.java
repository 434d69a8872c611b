package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The numbers of a node for metrics. */
@Tag("slow")
class NodeFiguresTest {
    @Test
    void aNodeCountsItsLeadersAndTheMembersThatItReaches(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            CoordinationNode first = cluster.start("n1");
            Awaitility.await().until(first::reachableMembers, Set.of(NodeId.of("n1"))::equals);
            assertThat(first.leaderChanges()).isZero();

            cluster.start("n2");
            cluster.start("n3");
            cluster.nodes().forEach(node -> node.awaitReady(TestTimeouts.DEFAULT));
            Awaitility.await().until(() -> first.reachableMembers().size() == 3 && first.leaderChanges() > 0);

            String leader = cluster.awaitLeader();
            CoordinationNode follower = cluster.nodes().stream()
                    .filter(node -> !node.id().toString().equals(leader))
                    .findFirst()
                    .orElseThrow();
            long changes = follower.leaderChanges();
            cluster.stop(leader);
            Awaitility.await()
                    .until(() -> follower.leaderChanges() > changes
                            && !follower.reachableMembers().contains(NodeId.of(leader))
                            && follower.reachableMembers().size() == 2);
        }
    }
}
