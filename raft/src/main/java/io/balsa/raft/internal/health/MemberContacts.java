package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which members the leader hears, and since when it has missed the others. It records only changes, so it stays right while a group sleeps. Thread-safe. */
public final class MemberContacts {
    /** A new leader has heard all running members by then, and has told its followers. */
    private static final long GRACE_NANOS = 3 * Vitals.PERIOD_NANOS;

    private final Map<NodeId, Long> lostNanos = new HashMap<>();
    private volatile Set<NodeId> heard = Set.of();
    private long electedNanos;

    /** Takes the members that the leader hears, including itself; none without a leader. */
    public synchronized void update(Set<NodeId> nowHeard, long nowNanos) {
        if (heard.isEmpty()) {
            electedNanos = nowNanos;
        }
        if (!heard.equals(nowHeard)) {
            heard.forEach(member -> lostNanos.put(member, nowNanos));
            lostNanos.keySet().removeAll(nowHeard);
            heard = Set.copyOf(nowHeard);
        }
    }

    public Set<NodeId> heard() {
        return heard;
    }

    /** Whether there is no leader, or one so new that it has named none of the members that elected it. */
    public synchronized boolean awaitsLeader(long nowNanos) {
        return heard.isEmpty() || (heard.size() == 1 && nowNanos - electedNanos < GRACE_NANOS);
    }

    /** Those of some members that the leader has missed for more than a moment. */
    public synchronized Set<NodeId> silent(List<NodeId> members, long nowNanos) {
        return heard.isEmpty() || nowNanos - electedNanos < GRACE_NANOS
                ? Set.of()
                : members.stream()
                        .filter(member -> !heard.contains(member)
                                && nowNanos - lostNanos.getOrDefault(member, electedNanos) >= Vitals.PERIOD_NANOS)
                        .collect(Collectors.toSet());
    }

    public synchronized NodeState.Member stateOf(NodeId member, long nowNanos) {
        return heard.contains(member)
                ? new NodeState.Member(NodeState.Status.RUNNING, Optional.of(Duration.ZERO))
                : new NodeState.Member(
                        NodeState.Status.UNKNOWN,
                        Optional.ofNullable(lostNanos.get(member))
                                .map(lost -> Duration.ofNanos(Math.max(0, nowNanos - lost))));
    }
}
