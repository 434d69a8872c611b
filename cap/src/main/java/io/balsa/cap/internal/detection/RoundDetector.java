package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What all strategies share: the members, the rounds and the thresholds. Each strategy adds whom it asks, and what an answer proves.
 *
 * @param <P> what the strategy remembers of a member
 */
abstract class RoundDetector<P extends RoundDetector.Peer> implements PartitionDetector {
    /** Another member. */
    static class Peer {
        /** When its last message came. */
        long heardMillis;

        Peer(long nowMillis) {
            heardMillis = nowMillis;
        }
    }

    final NodeId self;
    final DetectionOptions options;
    final Map<NodeId, P> peers = new TreeMap<>();
    private final RunningTime time;
    private final List<Outgoing> outgoing = new ArrayList<>();
    private long roundMillis = Long.MIN_VALUE / 2;

    RoundDetector(NodeId self, DetectionOptions options) {
        this.self = self;
        this.options = options;
        time = new RunningTime(options.interval().toMillis());
    }

    /** A member from now on. It counts as heard. */
    abstract P join(NodeId member, long nowMillis);

    /** Sends the messages of a new round. */
    abstract void beginRound();

    /** Does without the answers that are missing. Called again and again from the timeout of a round to its end. */
    void giveUpAnswers() {}

    abstract void receive(NodeId from, P sender, DetectionMessage message);

    /** How a member stands to this node. One that failed may still be heard. */
    abstract PeerState stateOf(P peer);

    /** How many times longer than usual rounds and timeouts are. */
    int slowness() {
        return 1;
    }

    final long now() {
        return time.millis();
    }

    final void send(NodeId to, Kind kind, long number, List<MemberView> views) {
        outgoing.add(new Outgoing(to, new DetectionMessage(kind, number, Optional.empty(), views)));
    }

    final void send(NodeId to, Kind kind, long number, NodeId target, List<MemberView> views) {
        outgoing.add(new Outgoing(to, new DetectionMessage(kind, number, Optional.of(target), views)));
    }

    /** What the thresholds say of a member. */
    final PeerState stateAfter(long unansweredRounds) {
        if (unansweredRounds >= options.failureThreshold()) {
            return PeerState.FAILED;
        }
        return unansweredRounds >= options.suspicionThreshold() ? PeerState.SUSPECTED : PeerState.CONNECTED;
    }

    /** How many rounds a member has missed that was last heard at a time. */
    final long missedRounds(long heardMillis) {
        long silentMillis = now() - heardMillis;
        return silentMillis < options.interval().toMillis() + options.timeout().toMillis()
                ? 0
                : (silentMillis - options.timeout().toMillis())
                        / options.interval().toMillis();
    }

    @Override
    public void setMembers(Collection<NodeId> members) {
        peers.keySet().retainAll(members);
        members.stream()
                .filter(member -> !member.equals(self))
                .forEach(member -> peers.computeIfAbsent(member, unused -> join(member, now())));
    }

    @Override
    public void tick(long millis) {
        long inRound = time.tick(millis) - roundMillis;
        if (inRound >= slowness() * options.timeout().toMillis()) {
            giveUpAnswers();
        }
        if (inRound >= slowness() * options.interval().toMillis()) {
            roundMillis = now();
            beginRound();
        }
    }

    @Override
    public final void receive(NodeId from, DetectionMessage message) {
        P sender = peers.get(from);
        if (sender != null) {
            sender.heardMillis = now();
            receive(from, sender, message);
        }
    }

    @Override
    public final List<Outgoing> takeMessages() {
        List<Outgoing> taken = List.copyOf(outgoing);
        outgoing.clear();
        return taken;
    }

    @Override
    public final Map<NodeId, PeerState> peers() {
        Map<NodeId, PeerState> states = new TreeMap<>();
        peers.forEach((member, peer) -> {
            PeerState state = stateOf(peer);
            boolean isHeard = missedRounds(peer.heardMillis) < options.failureThreshold();
            states.put(member, state == PeerState.FAILED && isHeard ? PeerState.ONE_WAY : state);
        });
        return states;
    }
}
