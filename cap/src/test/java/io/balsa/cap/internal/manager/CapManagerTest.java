package io.balsa.cap.internal.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapEvent;
import io.balsa.cap.CapKey;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapOptionsTest;
import io.balsa.cap.CapState;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.RecoveryStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.manager.CapRules.Observation;
import io.balsa.cap.internal.manager.CapRules.Position;
import io.balsa.cap.internal.options.CapValues;
import io.balsa.cap.internal.protocol.CapStateText;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CapManagerTest {
    private static final String DETECTION = "cap.partition_tolerance.partition_detection.strategy";
    private static final String RECOVERY = "cap.partition_tolerance.partition_recovery.";

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "ping", "gossip"})
    void aNodeThatIsCutOffDegradesAndRecoversAfterTheHeal(String detection) {
        SimulatedCluster cluster = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, detection));
        cluster.run(5);
        cluster.cutOff(2);
        cluster.run(20);

        assertThat(cluster.state(1)).satisfies(state -> {
            assertThat(state.mode()).isEqualTo(CapMode.DEGRADED);
            assertThat(state.isPartitioned()).isTrue();
            assertThat(state.hasQuorum()).isFalse();
            assertThat(state.unreachable()).containsExactlyElementsOf(cluster.ids.subList(2, 5));
        });
        cluster.areMapsEqual = false;
        cluster.heal();
        cluster.run(20);
        assertThat(cluster.state(1).mode()).isEqualTo(CapMode.RECOVERY);
        cluster.areMapsEqual = true;
        cluster.run(1);

        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION", "RECOVERY HEALED", "NORMAL AGREED");
        CapEvent lost = cluster.events.get(cluster.ids.get(0)).stream()
                .filter(CapEvent::isNewMode)
                .findFirst()
                .orElseThrow();
        assertThat(lost.nodes()).isNotEmpty().isSubsetOf(cluster.ids.subList(2, 5));
        assertThat(lost.atMillis()).isEqualTo(lost.now().sinceMillis()).isBetween(107_000L, 120_000L);
    }

    @Test
    void aListenerThatThrewGetsTheChangeThatItMissed() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptionsTest.read(DETECTION, "heartbeat"));
        AtomicBoolean isBroken = new AtomicBoolean(true);
        List<CapEvent> accepted = new ArrayList<>();
        cluster.manager(1).addListener(event -> {
            if (isBroken.get()) {
                throw new IllegalStateException("a listener that fails");
            }
            accepted.add(event);
        });
        cluster.cutOff(1);
        cluster.run(20);
        isBroken.set(false);

        await().pollInSameThread().until(() -> {
            cluster.run(1);
            return !accepted.isEmpty();
        });
        assertThat(accepted).singleElement().satisfies(event -> {
            assertThat(event.before().mode()).isEqualTo(CapMode.NORMAL);
            assertThat(event.now().mode()).isEqualTo(CapMode.DEGRADED);
        });
    }

    @Test
    @Tag("case-105")
    void aNodeThatWasNotAskedDoesNotCountAsEqual() {
        SimulatedCluster cluster = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, "heartbeat"));
        cluster.end(cluster.ids.get(4));
        cluster.cutOff(2);
        cluster.run(10);
        cluster.heal();
        cluster.run(20);
        assertThat(cluster.state(1).cause()).isEqualTo(CapCause.AGREED);

        cluster.areMapsEqual = false;
        cluster.start(cluster.ids.get(4));
        cluster.run(20);
        CapState state = cluster.state(1);
        assertThat(state.mode()).isEqualTo(CapMode.NORMAL);
        assertThat(state.cause()).isEqualTo(CapCause.JOINED);
        assertThat(CapStateText.decode(CapStateText.encode(state, 7), 7)).contains(state);
        cluster.areMapsEqual = true;
        cluster.run(1);
        assertThat(cluster.state(1).cause()).isEqualTo(CapCause.AGREED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "ping", "gossip"})
    void aChangeOfRoleIsNoPartition(String detection) {
        SimulatedCluster cluster = new SimulatedCluster(4, CapOptionsTest.read(DETECTION, detection));
        cluster.run(5);
        cluster.workers.add(cluster.ids.get(0));
        cluster.run(60);
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.STRONG, true)).isEmpty();
        cluster.workers.clear();
        cluster.run(60);
        for (int node = 1; node <= 4; node++) {
            assertThat(cluster.modes(node)).isEmpty();
        }

        cluster.workers.add(cluster.ids.get(0));
        cluster.cutOff(1);
        cluster.run(5);
        assertThat(cluster.state(1).hasQuorum()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "ping", "gossip"})
    void aRolloutOfOtherDetectorSettingsIsNoPartition(String before) {
        for (String after : List.of("heartbeat", "ping", "gossip")) {
            SimulatedCluster cluster = new SimulatedCluster(
                    3,
                    CapOptionsTest.read(DETECTION, before),
                    CapOptionsTest.read(DETECTION, after, CapKey.DETECTION_INTERVAL.path(), "5s"));
            cluster.confirmed.addAll(cluster.ids);
            cluster.run(40);
            for (int node = 1; node <= 3; node++) {
                assertThat(cluster.modes(node)).as(after).isEmpty();
            }

            cluster.cutOff(1);
            cluster.confirmed.remove(cluster.ids.get(0));
            cluster.run(20);
            assertThat(cluster.state(1).hasQuorum()).as(after).isFalse();
        }
    }

    @Test
    void aFollowerHasTheQuorumOfItsLeader() {
        SimulatedCluster cluster = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, "ping"));
        cluster.confirmed.addAll(cluster.ids);
        cluster.cutOff(2);
        cluster.run(10);

        assertThat(cluster.state(1).hasQuorum()).isTrue();
        assertThat(cluster.state(1).peers()).containsEntry(cluster.ids.get(4), PeerState.INDIRECT);
        assertThat(cluster.state(5).unreachable()).containsExactlyElementsOf(cluster.ids.subList(0, 2));
    }

    @Test
    void workersCountAsAvailableNodes() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptionsTest.read(CapKey.MIN_AVAILABLE_NODES.path(), "3"));
        cluster.workers.addAll(cluster.ids.subList(1, 3));
        cluster.run(1);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.state(node).refusalOf(ConsistencyLevel.STRONG, true))
                    .isEmpty();
        }

        cluster.end(cluster.ids.get(2));
        cluster.run(1);
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.STRONG, true).orElseThrow())
                .contains("until it reaches 1 more (cap.availability.min_available_nodes)");
    }

    @Test
    void theMajorityDegradesOnlyWhereEachNodeIsWatched() {
        SimulatedCluster heartbeats = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, "heartbeat"));
        SimulatedCluster pings = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, "ping"));
        for (SimulatedCluster cluster : List.of(heartbeats, pings)) {
            cluster.cutOff(2);
            cluster.run(10);
            assertThat(cluster.state(5).hasQuorum()).isTrue();
            assertThat(cluster.state(5).refusalOf(ConsistencyLevel.STRONG, true))
                    .isEmpty();
        }

        assertThat(heartbeats.modes(5)).isEmpty();
        assertThat(pings.modes(5)).containsExactly("DEGRADED PARTITION");
    }

    @Test
    void withCpAMinorityRefusesWhatIsStrongAndAnswersWhatMayBeOld() {
        SimulatedCluster cluster = new SimulatedCluster(5, CapOptionsTest.read("cap.strategy", "cp"));
        cluster.cutOff(2);
        cluster.run(10);

        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.STRONG, false))
                .hasValueSatisfying(reason -> assertThat(reason)
                        .startsWith("NoQuorum: node n1 can't reach n3, n4, n5, and 2 of 5 nodes are no majority"));
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.EVENTUAL, false)).isEmpty();
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.WEAK, false)).isEmpty();
    }

    @Test
    void withApEachPartGoesOnIfItHasEnoughNodes() {
        SimulatedCluster cluster = new SimulatedCluster(
                5, CapOptionsTest.read("cap.strategy", "ap", "cap.availability.min_available_nodes", "2"));
        cluster.cutOff(2);
        cluster.run(10);
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.EVENTUAL, true)).isEmpty();
        assertThat(cluster.state(5).refusalOf(ConsistencyLevel.EVENTUAL, true)).isEmpty();

        cluster.cutOff(1);
        cluster.run(10);
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.EVENTUAL, false)).isEmpty();
        assertThat(cluster.state(1).refusalOf(ConsistencyLevel.EVENTUAL, true))
                .hasValueSatisfying(reason -> assertThat(reason).contains("min_available_nodes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "ping", "gossip"})
    void withCaAllNodesRefuseFromThePartitionToTheHeal(String detection) {
        SimulatedCluster cluster =
                new SimulatedCluster(3, CapOptionsTest.read("cap.strategy", "ca", DETECTION, detection));
        cluster.run(5);
        assertThat(cluster.state(3).refusalOf(ConsistencyLevel.STRONG, true)).isEmpty();
        cluster.cutOff(1);
        cluster.run(15);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.state(node).refusalOf(ConsistencyLevel.EVENTUAL, false))
                    .hasValueSatisfying(reason ->
                            assertThat(reason).contains("nothing is served until all nodes are connected again"));
        }
        cluster.heal();
        cluster.run(10);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.state(node).refusalOf(ConsistencyLevel.STRONG, true))
                    .isEmpty();
        }
    }

    @Test
    void aRecoveryThatTakesTooLongIsReportedAndBeginsAnew() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptionsTest.read(RECOVERY + "recovery_timeout", "4s"));
        cluster.cutOff(1);
        cluster.run(10);
        cluster.isLogCaughtUp = false;
        cluster.heal();
        cluster.run(7);
        cluster.isLogCaughtUp = true;
        cluster.run(1);

        assertThat(cluster.modes(1))
                .containsExactly(
                        "DEGRADED PARTITION",
                        "RECOVERY HEALED",
                        "DEGRADED RECOVERY_TIMED_OUT",
                        "RECOVERY HEALED",
                        "NORMAL AGREED");
    }

    @Test
    void aRecoveryDoesNotWaitForNodesThatAreStillApart() {
        SimulatedCluster cluster = new SimulatedCluster(5, CapOptionsTest.read(DETECTION, "heartbeat"));
        cluster.cutOff(2);
        cluster.run(10);
        // The second node ends meanwhile.
        cluster.cutOff(0);
        cluster.end(cluster.ids.get(1));
        cluster.areMapsEqual = false;
        cluster.run(10);
        cluster.areMapsEqual = true;
        cluster.run(1);
        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION", "RECOVERY HEALED", "NORMAL AGREED");
        assertThat(cluster.apart).containsExactly(cluster.ids.get(1));
    }

    @Test
    void withoutAutoRecoveryItWaitsForTheCommand() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptionsTest.read(RECOVERY + "auto_recovery", "false"));
        cluster.cutOff(1);
        cluster.run(10);
        cluster.heal();
        cluster.run(10);
        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION");
        cluster.manager(1).recover();
        cluster.run(1);
        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION", "RECOVERY HEALED", "NORMAL AGREED");
    }

    @ParameterizedTest
    @EnumSource(RecoveryStrategy.class)
    void eachRecoveryStrategyDoesAndAwaitsWhatItSays(RecoveryStrategy strategy) {
        SimulatedCluster cluster = new SimulatedCluster(
                3, CapOptionsTest.read(RECOVERY + "recovery_strategy", CapValues.nameOf(strategy)));
        cluster.cutOff(1);
        cluster.run(10);
        cluster.heal();
        cluster.areMapsEqual = false;
        cluster.run(5);

        assertThat(cluster.actions)
                .isEqualTo(
                        switch (strategy) {
                            case LEADER_ELECTION -> List.of();
                            case DATA_SYNC -> List.of("synchronize n1");
                            case STATE_TRANSFER -> List.of("transfer n1");
                        });
        assertThat(cluster.state(1).mode())
                .isEqualTo(strategy == RecoveryStrategy.LEADER_ELECTION ? CapMode.NORMAL : CapMode.RECOVERY);
    }

    @Test
    void membersWithoutAManagerAreJudgedByTheirConnection() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptionsTest.read(DETECTION, "ping"));
        cluster.downgrade(cluster.ids.get(1));
        cluster.downgrade(cluster.ids.get(2));
        cluster.run(20);
        assertThat(cluster.modes(1)).isEmpty();
        cluster.cutOff(1);
        cluster.run(1);
        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION");
        cluster.heal();
        // One is upgraded, and later goes back to the version before.
        cluster.upgrade(cluster.ids.get(1));
        cluster.run(20);
        cluster.downgrade(cluster.ids.get(1));
        cluster.run(20);
        assertThat(cluster.state(1).unreachable()).isEmpty();
        assertThat(cluster.modes(1)).containsExactly("DEGRADED PARTITION", "RECOVERY HEALED", "NORMAL AGREED");
    }

    @Test
    void failingRequestsDegradeANodeWithoutARecoveryAfterwards() {
        SimulatedCluster cluster = new SimulatedCluster(
                3, CapOptionsTest.read("cap.availability.degradation.degradation_threshold", "0.5"));
        cluster.run(1);
        for (int i = 0; i < 100; i++) {
            cluster.manager(1).requests().record(true, 0);
        }
        cluster.run(1);
        assertThat(cluster.state(1).isDegraded()).isTrue();
        cluster.run(20);
        cluster.manager(1).degrade();
        cluster.run(20);
        cluster.manager(1).restore();
        cluster.run(1);

        assertThat(cluster.modes(1))
                .containsExactly(
                        "DEGRADED REQUESTS",
                        "NORMAL REQUESTS_RECOVERED",
                        "DEGRADED COMMAND",
                        "NORMAL REQUESTS_RECOVERED");
    }

    @Test
    void theRulesHoldWhateverHappens() {
        for (long seed = 1; seed <= 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CapStrategy strategy = List.of(CapStrategy.values()).get(random.nextInt(3));
            CapRules rules =
                    new CapRules(CapOptionsTest.read("cap.strategy", CapValues.nameOf(strategy), DETECTION, "ping"));
            Map<NodeId, PeerState> peers =
                    new TreeMap<>(Map.of(NodeId.of("n2"), PeerState.CONNECTED, NodeId.of("n3"), PeerState.CONNECTED));
            Position position = rules.begin(NodeId.of("n1"), peers, 0);
            boolean wereApart = false;
            List<CapMode> modes = new ArrayList<>();
            for (long millis = 0; millis < 200_000; millis += random.nextInt(2_000)) {
                if (random.nextInt(5) == 0) {
                    PeerState[] states = PeerState.values();
                    peers.put(NodeId.of("n" + (2 + random.nextInt(2))), states[random.nextInt(states.length)]);
                }
                CapMode before = position.state().mode();
                position = rules.next(
                        position,
                        new Observation(
                                peers,
                                random.nextInt(9) == 0,
                                random.nextInt(3) == 0,
                                random.nextBoolean(),
                                random.nextBoolean(),
                                0),
                        millis);
                CapState state = position.state();
                modes.add(state.mode());
                wereApart |= state.isPartitioned();

                assertThat(state.isPartitioned() && state.mode() != CapMode.DEGRADED)
                        .as("seed %d: a partition is only served degraded", seed)
                        .isFalse();
                assertThat(state.mode() == CapMode.NORMAL && before == CapMode.DEGRADED && wereApart)
                        .as("seed %d: nodes that were apart recover first", seed)
                        .isFalse();
                wereApart &= state.mode() != CapMode.NORMAL;
            }
            assertThat(modes).as("seed %d", seed).contains(CapMode.values());
        }
    }
}
