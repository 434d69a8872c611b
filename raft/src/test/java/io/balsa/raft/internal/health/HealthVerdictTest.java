package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What counts as a voter that works, in a cluster of five that n1 leads. */
class HealthVerdictTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final List<NodeId> ALL =
            Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeId::of).toList();
    private static final long COMMITTED = 50_000;

    private final List<Health.Finding> findings = new ArrayList<>();
    private final Map<NodeId, String> failures = new HashMap<>();
    private final Map<NodeId, Long> applied = new HashMap<>();
    private final Map<NodeId, Long> silentMillis = new HashMap<>();
    private final Map<NodeId, Long> roundTripMillis = new HashMap<>();
    private final Map<NodeId, CertificateLife> certificates = new HashMap<>();
    private final Map<NodeId, Integer> connections = new HashMap<>();
    private final Map<NodeId, Long> watchBytes = new HashMap<>();
    private boolean isLed = true;

    @Test
    void allVotersWork() {
        ClusterHealth health = health();
        assertThat(health.isHealthy(OptionalInt.empty())).isTrue();
        assertThat(health.isHealthy(OptionalInt.of(2))).isTrue();
        assertThat(health.isHealthy(OptionalInt.of(3))).isFalse();
        assertThat(health.summary(OptionalInt.empty()))
                .isEqualTo("healthy: n1 leads, 5 of 5 voters work, and the cluster survives 2 more failures");
    }

    @Test
    void aLeaderWithoutAQuorumDoesNotMakeTheClusterWork() {
        ALL.subList(3, 5).forEach(voter -> findings.add(new Health.Finding(voter, "log", true, "its disk hangs")));
        assertThat(health().summary(OptionalInt.empty())).endsWith("and the cluster stops if one more fails");
        findings.add(new Health.Finding(ALL.get(2), "log", true, "its disk hangs"));
        assertThat(health().summary(OptionalInt.empty()))
                .isEqualTo(
                        "not healthy: n1 leads, 2 of 5 voters work, which is too few, so the cluster may have stopped");
    }

    @Test
    void aVoterWithAProblemDoesNotWorkAlthoughItRespondsAndLacksFewEntries() {
        findings.add(new Health.Finding(ALL.get(1), "log", true, "its disk hangs"));
        findings.add(new Health.Finding(ALL.get(2), "apply", false, "it is slow"));
        findings.add(new Health.Finding(NodeId.of("learner"), "restore", true, "it restores"));
        assertThat(health().survives()).isEqualTo(1);
        assertThat(health().problems()).containsExactly("its disk hangs");
        assertThat(health().warnings()).containsExactly("it is slow", "it restores");
    }

    @Test
    void votersThatCannotRestartAreNotCountedOnButStopNoCluster() {
        findings.add(Part.REPLICA.finding(N1, false, "can't restart"));
        assertThat(health().survives()).isEqualTo(1);
        assertThat(health().problems()).containsExactly("node n1 can't restart");

        ALL.forEach(voter -> findings.add(Part.FILES.finding(voter, false, "can't restart")));
        assertThat(health().isHealthy()).isFalse();
        assertThat(health().survives()).isZero();

        ALL.subList(2, 5).forEach(voter -> silentMillis.put(voter, 9_000L));
        assertThat(health().survives()).isNegative();
    }

    @Test
    void eachKindOfFailureCounts() {
        failures.put(ALL.get(1), "host:7201: connection refused");
        assertThat(health().problems())
                .singleElement()
                .asString()
                .startsWith("node n2 does not answer: host:7201: connection refused (the leader has heard it lately");
        silentMillis.put(ALL.get(1), 9_000L);
        silentMillis.put(ALL.get(2), 9_000L);
        ClusterHealth health = health();
        assertThat(health.problems())
                .containsExactly(
                        "node n2 does not answer: host:7201: connection refused",
                        "the leader, n1, has not heard from node n3 for 9 s");
        assertThat(health.isHealthy(OptionalInt.empty())).isFalse();
        assertThat(health.isHealthy(OptionalInt.of(0))).isTrue();
        assertThat(health.isHealthy(OptionalInt.of(1))).isFalse();

        applied.put(ALL.get(3), COMMITTED - 10_000);
        assertThat(health().problems()).hasSize(2);
        applied.put(ALL.get(3), COMMITTED - 10_001);
        assertThat(health().problems()).hasSize(3).contains("node n4 is 10001 entries behind");
        assertThat(health().isHealthy(OptionalInt.of(0))).isFalse();
    }

    @Test
    void withoutALeaderNothingIsHealthy() {
        isLed = false;
        ClusterHealth health = health();
        assertThat(health.isHealthy(OptionalInt.empty())).isFalse();
        assertThat(health.isHealthy(OptionalInt.of(0))).isFalse();
        assertThat(health.summary(OptionalInt.empty())).startsWith("not healthy: there is no leader");
        assertThat(HealthVerdict.of(List.of(), failures, findings).isHealthy(OptionalInt.of(0)))
                .isFalse();
    }

    @Test
    @Tag("case-108")
    void aCertificateThatEndsAndASlowNetworkAreWarnings() {
        certificates.put(ALL.get(1), new CertificateLife(Duration.ofDays(6), true));
        certificates.put(ALL.get(2), new CertificateLife(Duration.ofDays(29), false));
        roundTripMillis.put(ALL.get(3), 240L);
        ClusterHealth health = health();
        assertThat(health.isHealthy(OptionalInt.empty())).isTrue();
        assertThat(health.warnings())
                .containsExactly(
                        "the certificate of node n2 ends in 6 days: replace the file; no restart is needed",
                        "node n4 answers the leader only after 240 ms: the network between them is slow, or its machine is busy");
    }

    @Test
    void aNodeAtItsLimitOfConnectionsIsAProblemButStillVotes() {
        connections.put(ALL.get(1), 100);
        ClusterHealth health = health();
        assertThat(health.isHealthy(OptionalInt.empty())).isFalse();
        assertThat(health.isHealthy(OptionalInt.of(2))).isTrue();
        assertThat(health.problems())
                .singleElement()
                .asString()
                .startsWith("node n2 is at its limit of 100 client connections");
        assertThat(health.summary(OptionalInt.empty()))
                .isEqualTo(
                        "not healthy: n1 leads, 5 of 5 voters work, and the cluster survives 2 more failures; a node is at its limit of client connections");
    }

    @Test
    void anExhaustedShareOfTheMemoryIsAWarning() {
        watchBytes.put(ALL.get(2), 8L << 20);
        assertThat(health().isHealthy(OptionalInt.empty())).isTrue();
        assertThat(health().warnings())
                .singleElement()
                .asString()
                .startsWith("node n3 uses 8.0 of its 8.0 MiB for watches");
    }

    private void breakLink(int from, int to) {
        findings.add(LinkRules.broken(ALL.get(from - 1), ALL.get(to - 1), "host:7101: its key is wrong"));
    }

    @Test
    void aBrokenLinkBetweenFollowersIsAProblemAndLowersTheTolerance() {
        breakLink(3, 2);
        ClusterHealth health = health();
        assertThat(health.problems())
                .containsExactly("node n3 can't connect to node n2 at host:7101: its key is wrong");
        assertThat(health.warnings()).isEmpty();
        assertThat(health.isHealthy(OptionalInt.of(1))).isTrue();
        assertThat(health.isHealthy(OptionalInt.of(2))).isFalse();
        assertThat(health.summary(OptionalInt.empty()))
                .isEqualTo("not healthy: n1 leads, 5 of 5 voters work, and the cluster survives 1 more failure;"
                        + " not all of them reach each other");
    }

    @Test
    void aLeaderWhoseFollowersAreAllCutOffFromEachOtherStillServes() {
        for (int from = 2; from <= 5; from++) {
            for (int to = from + 1; to <= 5; to++) {
                breakLink(from, to);
            }
        }
        assertThat(health().survives()).isZero();
    }

    @Test
    void theLinksToAVoterThatIsDownOnlyExplainItsFailure() {
        silentMillis.put(ALL.get(4), 9_000L);
        Stream.of(4, 3, 2, 1).forEach(from -> breakLink(from, 5));
        ClusterHealth health = health();
        assertThat(health.isHealthy(OptionalInt.of(1))).isTrue();
        assertThat(health.problems())
                .containsExactly("the leader, n1, has not heard from node n5 for 9 s;"
                        + " node n1 can't connect to node n5 at host:7101: its key is wrong");
        assertThat(health.warnings()).isEmpty();
    }

    @Test
    void aVoterThatIsRejectedSaysWhyItIsNotHeard() {
        silentMillis.put(ALL.get(4), 9_000L);
        breakLink(5, 1);
        assertThat(health().problems()).singleElement().asString().contains("node n5 can't connect to node n1");
    }

    @Test
    void theLinksOfALearnerDoNotCount() {
        NodeId learner = NodeId.of("learner");
        findings.add(LinkRules.broken(learner, N1, "host:7101: connection refused"));
        findings.add(LinkRules.broken(ALL.get(1), learner, "host:7101: connection refused"));
        assertThat(health().isHealthy()).isTrue();
        assertThat(health().survives()).isEqualTo(2);
    }

    private ClusterHealth health() {
        List<NodeStatus> answers = new ArrayList<>();
        for (NodeId id : ALL) {
            if (!failures.containsKey(id)) {
                answers.add(status(id));
            }
        }
        return HealthVerdict.of(answers, failures, findings);
    }

    private NodeStatus status(NodeId id) {
        boolean leads = isLed && id.equals(N1);
        return new NodeStatus(
                        "test",
                        id,
                        leads ? Role.LEADER : Role.FOLLOWER,
                        3,
                        isLed ? Optional.of(new LeaderHint(N1, "host:1", 0)) : Optional.empty(),
                        Configuration.of(ALL),
                        COMMITTED,
                        applied.getOrDefault(id, COMMITTED),
                        0,
                        1,
                        COMMITTED,
                        leads ? progress() : List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())
                .withCertificate(Optional.ofNullable(certificates.get(id)))
                .withConnections(new ConnectionCounts(connections.getOrDefault(id, 99), 100, 3))
                .withMemory(new MemoryUse(
                        256 << 20,
                        List.of(new MemoryUse.Share("watches", watchBytes.getOrDefault(id, 0L), 8 << 20)),
                        List.of()));
    }

    private List<MemberProgress> progress() {
        return ALL.stream()
                .filter(id -> !id.equals(N1))
                .map(id -> new MemberProgress(
                        id,
                        true,
                        COMMITTED,
                        true,
                        "REPLICATE",
                        silentMillis.getOrDefault(id, 0L),
                        roundTripMillis.getOrDefault(id, 1L),
                        roundTripMillis.containsKey(id)))
                .toList();
    }
}
