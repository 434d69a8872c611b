package io.balsa.cap.internal.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionDetectorTest {
    private static final int SEEDS = 10;
    /** Enough for each strategy to find what happened: gossip takes the longest. */
    private static final long LONG_ENOUGH = 20_000;

    private static DetectionOptions options(DetectionStrategy strategy) {
        return DetectionOptions.DEFAULT.with(strategy);
    }

    @ParameterizedTest
    @EnumSource(DetectionStrategy.class)
    void membersOfAWholeNetworkAreConnectedAlthoughMessagesAreLost(DetectionStrategy strategy) {
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            SimulatedNetwork network = new SimulatedNetwork(seed, 5, options(strategy));
            network.lose(1);
            for (int i = 0; i < 60; i++) {
                network.run(500);
                for (PartitionDetector detector : network.detectors.values()) {
                    assertThat(detector.peers().values()).as("seed %d", seed).allMatch(PeerState::isReachable);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = DetectionStrategy.class,
            names = {"HEARTBEAT", "PING"})
    void eachLineThatIsCutInADirectionIsFoundAtBothEnds(DetectionStrategy strategy) {
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            SplittableRandom random = new SplittableRandom(seed);
            SimulatedNetwork network = new SimulatedNetwork(seed, 2 + random.nextInt(5), options(strategy));
            network.run(2_000);
            network.nodes.forEach(from -> network.nodes.forEach(to -> {
                if (!from.equals(to) && random.nextInt(4) == 0) {
                    network.cut(from, to);
                }
            }));
            network.run(LONG_ENOUGH);

            for (NodeId node : network.nodes) {
                network.detectors.get(node).peers().forEach((peer, state) -> {
                    PeerState expected = network.isCut(peer, node)
                            ? PeerState.FAILED
                            : network.isCut(node, peer) ? PeerState.ONE_WAY : PeerState.CONNECTED;
                    assertThat(state).as("seed %d, %s of %s", seed, node, peer).isEqualTo(expected);
                });
            }

            network.heal();
            network.run(LONG_ENOUGH);
            assertThat(network.allConnected()).as("seed %d", seed).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(DetectionStrategy.class)
    void aNodeThatWasPausedDoesNotTakeItsOwnSilenceForThatOfOthers(DetectionStrategy strategy) {
        SimulatedNetwork network = new SimulatedNetwork(1, 3, options(strategy));
        NodeId paused = network.node(1);
        network.run(2_000);
        network.pause(paused);
        network.run(60_000);
        assertThat(network.state(network.node(2), paused)).isEqualTo(PeerState.FAILED);

        network.resume(paused);
        for (int i = 0; i < 100; i++) {
            network.run(50);
            assertThat(network.detectors.get(paused).peers().values()).allMatch(PeerState::isReachable);
        }
    }

    @Test
    void theIntervalTheTimeoutAndTheThresholdsSayWhenAMemberIsSuspectedAndWhenItHasFailed() {
        DetectionOptions quick =
                new DetectionOptions(DetectionStrategy.PING, Duration.ofMillis(100), Duration.ofMillis(50), 1, 3);
        DetectionOptions calm =
                new DetectionOptions(DetectionStrategy.PING, Duration.ofMillis(1_000), Duration.ofMillis(500), 2, 5);

        // A question each interval; the last of the unanswered ones is given up after the timeout.
        assertThat(millisUntil(PeerState.SUSPECTED, quick)).isBetween(50L, 170L);
        assertThat(millisUntil(PeerState.FAILED, quick)).isBetween(250L, 370L);
        assertThat(millisUntil(PeerState.SUSPECTED, calm)).isBetween(1_500L, 2_520L);
        assertThat(millisUntil(PeerState.FAILED, calm)).isBetween(4_500L, 5_520L);
        DetectionOptions heartbeats = quick.with(DetectionStrategy.HEARTBEAT);
        assertThat(millisUntil(PeerState.SUSPECTED, heartbeats)).isBetween(50L, 170L);
        assertThat(millisUntil(PeerState.FAILED, heartbeats)).isBetween(250L, 370L);
        DetectionOptions late =
                new DetectionOptions(DetectionStrategy.HEARTBEAT, Duration.ofMillis(100), Duration.ofSeconds(1), 1, 3);
        assertThat(millisUntil(PeerState.FAILED, late)).isBetween(1_200L, 1_320L);
    }

    private static long millisUntil(PeerState state, DetectionOptions options) {
        SimulatedNetwork network = new SimulatedNetwork(1, 2, options);
        network.run(5_000);
        network.cutBoth(network.node(1), network.node(2));
        return network.runUntil(() -> network.state(network.node(1), network.node(2)) == state)
                .orElseThrow();
    }

    @Test
    void gossipFindsALostQuorumWithinEightSeconds() {
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            SimulatedNetwork network = new SimulatedNetwork(seed, 5, options(DetectionStrategy.GOSSIP));
            NodeId alone = network.node(1);
            network.run(3_000);
            network.nodes.stream().filter(node -> !node.equals(alone)).forEach(node -> network.cutBoth(node, alone));

            assertThat(network.runUntil(() -> network.detectors.get(alone).peers().values().stream()
                            .noneMatch(PeerState::isReachable)))
                    .as("seed %d", seed)
                    .hasValueSatisfying(millis -> assertThat(millis).isLessThan(8_000));
        }
    }

    @Test
    void gossipReachesAMemberThroughOthersWhenTheLineIsCut() {
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            SimulatedNetwork network = new SimulatedNetwork(seed, 4, options(DetectionStrategy.GOSSIP));
            network.run(2_000);
            // One direction is enough.
            network.cut(network.node(1), network.node(2));
            network.run(LONG_ENOUGH);

            assertThat(network.state(network.node(1), network.node(2)))
                    .as("seed %d", seed)
                    .isEqualTo(PeerState.INDIRECT);
            assertThat(network.state(network.node(2), network.node(1)))
                    .as("seed %d", seed)
                    .isEqualTo(PeerState.INDIRECT);
            assertThat(network.state(network.node(3), network.node(1)))
                    .as("seed %d", seed)
                    .isEqualTo(PeerState.CONNECTED);
        }
    }

    @Test
    void aSlowNodeNoticesItAndDoesNotMakeOthersCountHealthyOnesAsFailed() {
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            SimulatedNetwork network = new SimulatedNetwork(seed, 5, options(DetectionStrategy.GOSSIP));
            GossipDetector slow = (GossipDetector) network.detectors.get(network.node(1));
            // Answers reach it only after the usual round.
            network.slow(network.node(1), 700);
            int most = 0;
            for (int i = 0; i < 300; i++) {
                network.run(100);
                most = Math.max(most, slow.slowness());
                for (NodeId node : network.nodes.subList(1, 5)) {
                    for (NodeId other : network.nodes.subList(1, 5)) {
                        assertThat(node.equals(other)
                                        || network.state(node, other).isReachable())
                                .as("seed %d, %s seen by %s", seed, other, node)
                                .isTrue();
                    }
                }
            }
            assertThat(most).as("seed %d", seed).isGreaterThan(1);
        }
    }
}
