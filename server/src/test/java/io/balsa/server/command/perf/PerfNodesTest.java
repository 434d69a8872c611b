package io.balsa.server.command.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.LeaderWarmup;
import io.balsa.raft.internal.health.ValidatorProbe;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.command.connection.ClusterStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code balsa perf} concludes from the figures of a leader, when it can't reach the follower. */
class PerfNodesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final String ADDRESS = "127.0.0.1:7201";

    private final PerfNodes nodes = new PerfNodes();

    private static ClusterStatus view(NodeId leader, long diskMillis, long applyMillis, long linkMillis) {
        MemberProgress follower = new MemberProgress(
                leader.equals(N1) ? N2 : N1, true, 1, true, "REPLICATE", 0, linkMillis, linkMillis > 100);
        NodeStatus status = new NodeStatus(
                "main",
                leader,
                Role.LEADER,
                1,
                Optional.of(new LeaderHint(leader, ADDRESS, 0)),
                Configuration.of(List.of(N1, N2)),
                1,
                1,
                0,
                1,
                1,
                List.of(follower),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        HealthReport report = new HealthReport(
                1,
                diskMillis * 1_000_000,
                applyMillis * 1_000_000,
                0,
                false,
                false,
                false,
                List.of(),
                ValidatorProbe.Sample.NONE,
                false,
                LeaderWarmup.Summary.NONE,
                false);
        return new ClusterStatus(List.of(new ClusterStatus.Answer(
                HostAndPort.parse(ADDRESS), Optional.of(status), Optional.empty(), "", false, Optional.of(report))));
    }

    @Test
    void namesWhatIsSlowUnderWrites() {
        nodes.sample(view(N1, 30, 10, 40), true);
        nodes.sample(view(N1, 0, 0, 40), false);
        nodes.sample(view(N1, 0, 0, 40), false);

        assertThat(new PerfReport(Map.of(), nodes.nodes(), nodes.warnings()).lines())
                .map(line -> line.replaceFirst(";.*", ""))
                .containsSequence(
                        "NODE         DISK   APPLY  ROUND TRIP",
                        "n1 (leader)  30 ms  10 ms  -",
                        "n2           -      -      40 ms",
                        "warning: slow disk: entries wait 30 ms for the log of node n1",
                        "warning: slow apply: committed entries wait 10 ms on node n1",
                        "warning: slow link: a round trip from the leader to node n2 takes 40 ms");
    }

    @Test
    void aBusyCpuIsNotTakenForASlowDisk() {
        nodes.sample(view(N1, 41, 122, 1), true);

        assertThat(nodes.warnings())
                .filteredOn(warning -> warning.startsWith("slow"))
                .singleElement()
                .asString()
                .startsWith("slow apply");
    }

    @Test
    void onePauseBlamesNothingButAnElectionIsReported() {
        List.of(1, 900, 2).forEach(millis -> nodes.sample(view(N1, millis, millis, millis), true));
        assertThat(nodes.warnings()).noneMatch(warning -> warning.startsWith("slow") || warning.contains("changed"));
        assertThat(nodes.warnings()).noneMatch(warning -> warning.contains("900 ms"));

        nodes.sample(view(N2, 1, 1, 1), true);
        assertThat(nodes.warnings()).contains("the leader changed during the run");
    }
}
