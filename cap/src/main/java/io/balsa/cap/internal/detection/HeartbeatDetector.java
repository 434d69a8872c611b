package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * {@link DetectionStrategy#HEARTBEAT}. A heartbeat names the members that its sender hears. So a node also learns that its own messages
 * don't arrive, which silence can't tell.
 */
final class HeartbeatDetector extends RoundDetector<HeartbeatDetector.Peer> {
    static final class Peer extends RoundDetector.Peer {
        /** When it last said that it hears this node. */
        long hearsMillis;

        Peer(long nowMillis) {
            super(nowMillis);
            hearsMillis = nowMillis;
        }
    }

    HeartbeatDetector(NodeId self, DetectionOptions options) {
        super(self, options);
    }

    @Override
    Peer join(NodeId member, long nowMillis) {
        return new Peer(nowMillis);
    }

    @Override
    void beginRound() {
        List<MemberView> heard = new ArrayList<>();
        peers.forEach((member, peer) -> {
            if (missedRounds(peer.heardMillis) == 0) {
                heard.add(MemberView.alive(member, 0));
            }
        });
        peers.keySet().forEach(member -> send(member, Kind.HEARTBEAT, 0, heard));
    }

    @Override
    void receive(NodeId from, Peer sender, DetectionMessage heartbeat) {
        if (heartbeat.views().stream().anyMatch(heard -> heard.member().equals(self))) {
            sender.hearsMillis = now();
        }
    }

    @Override
    PeerState stateOf(Peer peer) {
        return stateAfter(missedRounds(peer.hearsMillis));
    }
}
