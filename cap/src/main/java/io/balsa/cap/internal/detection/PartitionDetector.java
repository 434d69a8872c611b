package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.PeerState;
import io.balsa.raft.core.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Finds out which members this node can exchange messages with. A pure function of what it is told: each call returns at once. After
 * each call, send what {@link #takeMessages} returns. Not thread-safe.
 *
 * <p>Time in which this node did not run does not count as silence of the others: no more than one interval passes between two ticks.
 */
public interface PartitionDetector {
    /** A detector with the strategy of the options. The seed decides its random choices. */
    static PartitionDetector of(NodeId self, DetectionOptions options, long seed) {
        return switch (options.strategy()) {
            case HEARTBEAT -> new HeartbeatDetector(self, options);
            case PING -> new PingDetector(self, options);
            case GOSSIP -> new GossipDetector(self, options, seed);
        };
    }

    /** Sets who belongs to the cluster. A new member counts as connected until it has been silent for long enough. */
    void setMembers(Collection<NodeId> members);

    /**
     * Does what is due. To be called a few times in each interval.
     *
     * @param millis of a clock that never goes back
     */
    void tick(long millis);

    /** Takes a message of another node. One of a node that is no member is ignored. */
    void receive(NodeId from, DetectionMessage message);

    /** Returns the messages that are to be sent now, once each. */
    List<Outgoing> takeMessages();

    /** How each member but this node stands to this node, in the order of their names. */
    Map<NodeId, PeerState> peers();

    /** A message and its receiver. */
    record Outgoing(NodeId to, DetectionMessage message) {}
}
