package io.balsa.cap.internal.detection;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.cap.internal.detection.MemberView.Health;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * {@link DetectionStrategy#GOSSIP}: SWIM, with what Lifeguard adds for nodes that are slow themselves.
 *
 * <ul>
 *   <li>In each round one member is asked. If it does not answer in time, up to {@link #RELAYS} others are asked to question it.
 *   <li>A member that misses enough rounds is suspected. All messages carry what their sender knows of the members, so the suspect hears
 *       of it and objects with a higher incarnation. A suspect that does not object in time has failed.
 *   <li>A suspicion that fewer than {@link #ENOUGH_ACCUSERS} members share lasts twice as long: the fault may be with the accuser.
 *   <li>A node whose questions and relays stay unanswered, or that others suspect, takes itself for slow. Its rounds and timeouts then are up
 *       to {@link #MOST_SLOWNESS} times longer.
 * </ul>
 *
 * <p>Two things differ from SWIM, since clusters of Balsa are small and come together again after a partition. When a member does not
 * answer, all are asked in the next round, so a partition is found soon. Members that failed are still asked in their turn, and are
 * back as soon as they object.
 */
final class GossipDetector extends RoundDetector<GossipDetector.Peer> {
    private static final int RELAYS = 3;
    private static final int ENOUGH_ACCUSERS = 3;
    private static final int MOST_SLOWNESS = 3;

    /** More questions of others at a time are dropped. They ask again. */
    private static final int MOST_RELAYED = 256;

    private final SplittableRandom random;
    private final Map<Long, Relayed> relayed = new TreeMap<>();
    private final List<NodeId> turns = new ArrayList<>();
    private MemberView own;
    private long lastNumber;
    /** 1 for a node in time. */
    private int slowness = 1;

    static final class Peer extends RoundDetector.Peer {
        MemberView view;
        /** Under way in this round; 0 if not. */
        long question;

        boolean isAnswered;
        int relays;
        int relaysWithoutAnswer;
        /** Whether its last answer came on the line between the two. */
        boolean isDirect = true;

        int unanswered;
        long suspectedMillis;

        Peer(NodeId member, long nowMillis) {
            super(nowMillis);
            view = MemberView.alive(member, 0);
        }

        boolean hasFailed() {
            return view.health() == Health.FAILED;
        }
    }

    /** A question that this node asks for another one. */
    private record Relayed(NodeId asker, long number, NodeId target, long sinceMillis) {}

    GossipDetector(NodeId self, DetectionOptions options, long seed) {
        super(self, options);
        random = new SplittableRandom(seed);
        own = MemberView.alive(self, 0);
    }

    @Override
    Peer join(NodeId member, long nowMillis) {
        return new Peer(member, nowMillis);
    }

    @Override
    int slowness() {
        return slowness;
    }

    @Override
    public void tick(long millis) {
        super.tick(millis);
        giveUpRelayed();
        peers.values().forEach(peer -> {
            if (peer.view.health() == Health.SUSPECTED && now() - peer.suspectedMillis >= suspicionMillis(peer.view)) {
                peer.view = peer.view.failed();
            }
        });
    }

    // ---- rounds ----------------------------------------------------------------------------------------------------

    @Override
    void beginRound() {
        boolean areSomeSilent = endRound();
        turns.retainAll(peers.keySet());
        if (turns.isEmpty()) {
            List<NodeId> left = new ArrayList<>(peers.keySet());
            while (!left.isEmpty()) {
                turns.add(left.remove(random.nextInt(left.size())));
            }
        }
        if (!turns.isEmpty()) {
            ask(turns.remove(turns.size() - 1));
        }
        if (areSomeSilent) {
            peers.forEach((member, peer) -> {
                if (peer.question == 0 && !peer.hasFailed()) {
                    ask(member);
                }
            });
        }
    }

    private void ask(NodeId member) {
        Peer peer = peers.get(member);
        peer.question = ++lastNumber;
        peer.isAnswered = false;
        peer.relays = 0;
        peer.relaysWithoutAnswer = 0;
        send(member, Kind.QUESTION, peer.question, views());
    }

    /** Asks through others. */
    @Override
    void giveUpAnswers() {
        peers.forEach((member, peer) -> {
            if (peer.question == 0 || peer.isAnswered || peer.relays > 0) {
                return;
            }
            List<NodeId> others = new ArrayList<>(peers.keySet());
            others.removeIf(other -> other.equals(member) || peers.get(other).hasFailed());
            while (peer.relays < RELAYS && !others.isEmpty()) {
                NodeId relay = others.remove(random.nextInt(others.size()));
                send(relay, Kind.RELAYED_QUESTION, peer.question, member, views());
                peer.relays++;
            }
        });
    }

    /** Counts the answers. Returns whether members that were there before are silent. */
    private boolean endRound() {
        boolean wasInTime = true;
        boolean wasAsked = false;
        boolean areSomeSilent = false;
        for (Peer peer : peers.values()) {
            if (peer.question == 0) {
                continue;
            }
            peer.question = 0;
            if (peer.isAnswered) {
                peer.unanswered = 0;
                wasAsked = true;
            } else {
                peer.unanswered = Math.min(peer.unanswered + 1, DetectionOptions.MAX_THRESHOLD);
                if (!peer.hasFailed()) {
                    areSomeSilent = true;
                    wasAsked = true;
                    wasInTime &= peer.relays > 0 && peer.relaysWithoutAnswer == peer.relays;
                    suspect(peer);
                }
            }
        }
        if (wasAsked) {
            slowness = Math.max(1, Math.min(slowness + (wasInTime ? -1 : 1), MOST_SLOWNESS));
        }
        return areSomeSilent;
    }

    private void suspect(Peer peer) {
        if (peer.unanswered >= options.suspicionThreshold()) {
            merge(peer.view.accusedBy(self));
        }
    }

    private long suspicionMillis(MemberView suspect) {
        long millis = options.failureThreshold() * options.interval().toMillis();
        boolean isShared = suspect.accusers().size() >= Math.min(ENOUGH_ACCUSERS, peers.size() - 1);
        return isShared ? millis : 2 * millis;
    }

    private void giveUpRelayed() {
        relayed.values().removeIf(relay -> {
            // Sooner than the asker's round is over, so that it learns that its relay is there.
            boolean isLate =
                    5 * (now() - relay.sinceMillis) >= 4 * options.timeout().toMillis();
            if (isLate) {
                send(relay.asker, Kind.NO_ANSWER, relay.number, views());
            }
            return isLate;
        });
    }

    // ---- messages --------------------------------------------------------------------------------------------------

    @Override
    void receive(NodeId from, Peer sender, DetectionMessage message) {
        message.views().forEach(this::merge);
        switch (message.kind()) {
            case QUESTION -> send(from, Kind.ANSWER, message.number(), self, views());
            case ANSWER -> answered(from, message.number(), message.target().orElseThrow());
            case RELAYED_QUESTION -> {
                NodeId target = message.target().orElseThrow();
                if (peers.containsKey(target) && relayed.size() < MOST_RELAYED) {
                    relayed.put(++lastNumber, new Relayed(from, message.number(), target, now()));
                    send(target, Kind.QUESTION, lastNumber, views());
                }
            }
            case NO_ANSWER ->
                peers.values().stream()
                        .filter(peer -> peer.question == message.number())
                        .forEach(peer -> peer.relaysWithoutAnswer++);
            case HEARTBEAT -> {}
        }
    }

    private void answered(NodeId from, long number, NodeId member) {
        Relayed relay = relayed.remove(number);
        if (relay != null) {
            send(relay.asker, Kind.ANSWER, relay.number, relay.target, views());
            return;
        }
        Peer target = peers.get(member);
        if (target != null && target.question != 0 && target.question == number) {
            boolean isDirect = from.equals(member);
            // The direct answer may come after the one through others.
            target.isDirect = isDirect || (target.isAnswered && target.isDirect);
            target.isAnswered = true;
        }
    }

    private List<MemberView> views() {
        List<MemberView> views = new ArrayList<>();
        views.add(own);
        peers.values().forEach(peer -> views.add(peer.view));
        return views;
    }

    private void merge(MemberView view) {
        if (view.member().equals(self)) {
            boolean isAccused = view.health() != Health.ALIVE && view.incarnation() >= own.incarnation();
            if (isAccused) {
                own = MemberView.alive(self, view.incarnation() + 1);
                slowness = Math.min(slowness + 1, MOST_SLOWNESS);
            } else {
                own = own.merge(view);
            }
            return;
        }
        Peer peer = peers.get(view.member());
        if (peer == null) {
            return;
        }
        MemberView merged = peer.view.merge(view);
        if (merged.health() == Health.SUSPECTED
                && (peer.view.health() != Health.SUSPECTED || peer.view.incarnation() != merged.incarnation())) {
            peer.suspectedMillis = now();
        }
        peer.view = merged;
    }

    @Override
    PeerState stateOf(Peer peer) {
        return switch (peer.view.health()) {
            case ALIVE -> peer.isDirect ? PeerState.CONNECTED : PeerState.INDIRECT;
            case SUSPECTED -> PeerState.SUSPECTED;
            case FAILED -> PeerState.FAILED;
        };
    }
}
