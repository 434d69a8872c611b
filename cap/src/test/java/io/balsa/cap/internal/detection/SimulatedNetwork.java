package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.detection.PartitionDetector.Outgoing;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Nodes with a detector each, and lines between them that can be cut in each direction, in simulated time. */
final class SimulatedNetwork {
    private static final long STEP_MILLIS = 20;
    private static final long LONGEST_DELAY_MILLIS = 20;

    final List<NodeId> nodes;
    final Map<NodeId, PartitionDetector> detectors = new TreeMap<>();
    private final SplittableRandom random;
    private final Set<Line> cuts = new HashSet<>();
    private final Set<NodeId> stopped = new TreeSet<>();
    private final Map<NodeId, Long> delays = new TreeMap<>();
    private final Map<NodeId, List<UnderWay>> underWay = new TreeMap<>();
    private int lossPercent;
    private long millis = 1_000_000;

    record Line(NodeId from, NodeId to) {}

    private record UnderWay(long arrivesMillis, NodeId from, DetectionMessage message) {}

    SimulatedNetwork(long seed, int size, DetectionOptions options) {
        random = new SplittableRandom(seed);
        nodes = IntStream.rangeClosed(1, size).mapToObj(i -> NodeId.of("n" + i)).toList();
        for (NodeId node : nodes) {
            PartitionDetector detector = PartitionDetector.of(node, options, random.nextLong());
            detector.setMembers(nodes);
            detectors.put(node, detector);
            underWay.put(node, new ArrayList<>());
        }
    }

    NodeId node(int number) {
        return nodes.get(number - 1);
    }

    void cut(NodeId from, NodeId to) {
        cuts.add(new Line(from, to));
    }

    void cutBoth(NodeId one, NodeId other) {
        cut(one, other);
        cut(other, one);
    }

    boolean isCut(NodeId from, NodeId to) {
        return cuts.contains(new Line(from, to));
    }

    void heal() {
        cuts.clear();
    }

    /** Loses some messages. */
    void lose(int percent) {
        lossPercent = percent;
    }

    /** A node that does nothing, and gets its messages when it goes on. */
    void pause(NodeId node) {
        stopped.add(node);
    }

    void resume(NodeId node) {
        stopped.remove(node);
    }

    /** A node that sees its messages late. */
    void slow(NodeId node, long delayMillis) {
        delays.put(node, delayMillis);
    }

    void run(long duration) {
        for (long end = millis + duration; millis < end; millis += STEP_MILLIS) {
            for (NodeId node : nodes) {
                if (!stopped.contains(node)) {
                    deliver(node);
                    detectors.get(node).tick(millis);
                    send(node);
                }
            }
        }
    }

    /** How long until a condition holds; empty if it does not within a minute. */
    Optional<Long> runUntil(BooleanSupplier condition) {
        long began = millis;
        while (millis - began < 60_000) {
            if (condition.getAsBoolean()) {
                return Optional.of(millis - began);
            }
            run(STEP_MILLIS);
        }
        return Optional.empty();
    }

    private void send(NodeId node) {
        for (Outgoing outgoing : detectors.get(node).takeMessages()) {
            if (!isCut(node, outgoing.to()) && random.nextInt(100) >= lossPercent) {
                long arrives = millis + random.nextLong(LONGEST_DELAY_MILLIS) + delays.getOrDefault(outgoing.to(), 0L);
                underWay.get(outgoing.to()).add(new UnderWay(arrives, node, outgoing.message()));
            }
        }
    }

    private void deliver(NodeId node) {
        PartitionDetector detector = detectors.get(node);
        List<UnderWay> waiting = underWay.get(node);
        for (int i = 0; i < waiting.size(); i++) {
            UnderWay first = waiting.get(i);
            if (first.arrivesMillis <= millis) {
                waiting.remove(i--);
                detector.receive(first.from, first.message);
            }
        }
    }

    PeerState state(NodeId seenBy, NodeId peer) {
        return detectors.get(seenBy).peers().get(peer);
    }

    boolean allConnected() {
        return detectors.values().stream()
                .allMatch(detector -> detector.peers().values().stream().allMatch(PeerState.CONNECTED::equals));
    }
}
