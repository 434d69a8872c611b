package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.raft.core.NodeId;
import java.util.List;

/** {@link DetectionStrategy#PING}. An answer in time proves both directions. */
final class PingDetector extends RoundDetector<PingDetector.Peer> {
    static final class Peer extends RoundDetector.Peer {
        boolean awaitsAnswer;
        int unanswered;

        Peer(long nowMillis) {
            super(nowMillis);
        }
    }

    private long lastNumber;

    PingDetector(NodeId self, DetectionOptions options) {
        super(self, options);
    }

    @Override
    Peer join(NodeId member, long nowMillis) {
        return new Peer(nowMillis);
    }

    @Override
    void beginRound() {
        lastNumber++;
        peers.forEach((member, peer) -> {
            peer.awaitsAnswer = true;
            send(member, Kind.QUESTION, lastNumber, List.of());
        });
    }

    @Override
    void giveUpAnswers() {
        peers.values().stream().filter(peer -> peer.awaitsAnswer).forEach(peer -> {
            peer.awaitsAnswer = false;
            peer.unanswered = Math.min(peer.unanswered + 1, DetectionOptions.MAX_THRESHOLD);
        });
    }

    @Override
    void receive(NodeId from, Peer sender, DetectionMessage message) {
        if (message.kind() == Kind.QUESTION) {
            send(from, Kind.ANSWER, message.number(), self, List.of());
        } else if (message.kind() == Kind.ANSWER && message.number() == lastNumber && sender.awaitsAnswer) {
            sender.awaitsAnswer = false;
            sender.unanswered = 0;
        }
    }

    @Override
    PeerState stateOf(Peer peer) {
        return stateAfter(peer.unanswered);
    }
}
