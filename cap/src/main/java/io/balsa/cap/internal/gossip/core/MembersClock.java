package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.raft.core.NodeId;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The time by the clocks of most members. One node whose clock is years ahead does not change it, so a write of that node does not win over
 * later ones for years. Not thread-safe.
 */
public final class MembersClock {
    /** A node whose clock is further from those of most members goes by theirs. */
    public static final long MOST_APART_MILLIS = 60_000;

    private final LongSupplier wallMillis;
    /** How far the clock of each other member is ahead of the one that never goes back. */
    private final Map<NodeId, Long> others = new HashMap<>();

    private long monotonicMillis = Long.MIN_VALUE;

    /** @param wallMillis the clock of this node; 0 if it has none, and then no time is too late */
    public MembersClock(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    public void tick(long newMonotonicMillis) {
        monotonicMillis = newMonotonicMillis;
    }

    public void setMembers(Collection<NodeId> members) {
        others.keySet().retainAll(members);
    }

    /** Notes the clock of a member, which is 0 if it does not say it. */
    public void heard(NodeId member, long millis) {
        if (millis > 0 && monotonicMillis != Long.MIN_VALUE) {
            others.put(member, millis - monotonicMillis);
        }
    }

    /** The clock of this node, for others. */
    public long own() {
        return wallMillis.getAsLong();
    }

    /** The time for a write, if this node's clock shows the given one. */
    public long at(long ownMillis) {
        if (others.isEmpty()) {
            return ownMillis;
        }
        long[] clocks = new long[others.size() + 1];
        clocks[0] = ownMillis;
        int next = 1;
        for (long ahead : others.values()) {
            clocks[next++] = ahead + monotonicMillis;
        }
        Arrays.sort(clocks);
        // Of two, the earlier one: a clock that is behind does no harm.
        long most = clocks[(clocks.length - 1) / 2];
        return Math.abs(ownMillis - most) <= MOST_APART_MILLIS ? ownMillis : most;
    }

    /** Whether no node with a right clock can have written at this time yet. */
    public boolean isTooLate(HybridTime time) {
        long own = own();
        return own > 0 && time.millis() > at(own) + 2 * MOST_APART_MILLIS;
    }

    /** Later than all times that are not too late on any member. */
    public HybridTime latest() {
        return new HybridTime(at(own()) + MOST_APART_MILLIS, 0);
    }
}
