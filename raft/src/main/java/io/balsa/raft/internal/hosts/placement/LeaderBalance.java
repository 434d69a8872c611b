package io.balsa.raft.internal.hosts.placement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.news.LeaderPriorities;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.port.MemberMessages;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Spreads the leaders of many groups over their hosts. Each host announces how many it leads, and hands some to followers that lead clearly
 * fewer and have the same priority. A host that announces nothing gets none. Thread-safe.
 */
public final class LeaderBalance implements MemberMessages.Receiver, AutoCloseable {
    private static final String TOPIC = "group-leaders";
    private static final int WANTS_NONE = -1;

    /** Commands wait during a transfer, and other hosts hand over at the same time, unaware of these. */
    private static final int MAX_TRANSFERS_PER_ROUND = 32;

    /** A difference of one in so many leaders is tolerated, so that hosts don't trade them back and forth. */
    private static final int TOLERANCE = 20;

    private final MemberMessages messages;
    private final LeaderPriorities priorities;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, Integer> announced = new ConcurrentHashMap<>();
    private long leaderlessPercent;
    private boolean isClosed;

    public LeaderBalance(MemberMessages messages, LeaderPriorities priorities) {
        this.messages = messages;
        this.priorities = priorities;
    }

    public void begin() {
        messages.receive(TOPIC, this);
    }

    /** Called once a second. */
    public synchronized void round() {
        if (isClosed) {
            return;
        }
        priorities.takeCensus();
        // Each announcement is used once, since the next one reflects the transfers of this round.
        Map<NodeId, Integer> counts = new HashMap<>(announced);
        announced.clear();
        if (areElectionsRunning()) {
            announce(WANTS_NONE);
            return;
        }
        int led = priorities.leaders().size();
        int own = led;
        for (LeaderPriorities.Member group : priorities.leaders()) {
            int limit = own - Math.max(2, own / TOLERANCE);
            if (led - own >= MAX_TRANSFERS_PER_ROUND || counts.values().stream().allMatch(count -> count > limit)) {
                break;
            }
            Optional<NodeId> successor = group.equalVoters()
                    .filter(voter -> counts.getOrDefault(Incarnation.hostOf(voter), Integer.MAX_VALUE) <= limit)
                    .min(Comparator.comparing(voter -> counts.get(Incarnation.hostOf(voter))));
            if (successor.isPresent()) {
                group.handOverTo(successor.get());
                counts.merge(Incarnation.hostOf(successor.get()), 1, Integer::sum);
                own--;
            }
        }
        announce(priorities.hasSickLog() ? WANTS_NONE : own);
    }

    /** Counts mean little while many groups still elect. Groups that stay without a quorum must not stop the balance. */
    private boolean areElectionsRunning() {
        long before = leaderlessPercent;
        leaderlessPercent = priorities.leaderlessPercent();
        return leaderlessPercent > 100 / TOLERANCE && leaderlessPercent != before;
    }

    private void announce(int leaders) {
        byte[] message = ByteBuffer.allocate(Integer.BYTES).putInt(leaders).array();
        connected.forEach(host -> messages.send(TOPIC, host, message));
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        int leaders = bytes.length >= Integer.BYTES ? ByteBuffer.wrap(bytes).getInt() : WANTS_NONE;
        announced.compute(from, (host, before) -> leaders < 0 ? null : leaders);
    }

    @Override
    public void connected(NodeId to) {
        connected.add(to);
    }

    @Override
    public void disconnected(NodeId to) {
        connected.remove(to);
    }

    /** Call this before the groups close, or the peers would return the leaderships that they hand over. */
    @Override
    public synchronized void close() {
        isClosed = true;
        announce(WANTS_NONE);
    }
}
