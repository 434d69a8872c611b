package io.balsa.cap.internal.detection;

import io.balsa.raft.core.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node knows of a member, as gossip spreads it. Two views of one member merge to the same whichever comes first.
 *
 * @param incarnation only the member itself raises it, to object to a suspicion
 * @param accusers the members that got no answer, while it is suspected
 */
public record MemberView(NodeId member, long incarnation, Health health, Set<NodeId> accusers) {
    /** The later one counts when two views have the same incarnation. */
    public enum Health {
        ALIVE,
        SUSPECTED,
        FAILED
    }

    public MemberView {
        accusers = Set.copyOf(accusers);
    }

    static MemberView alive(NodeId member, long incarnation) {
        return new MemberView(member, incarnation, Health.ALIVE, Set.of());
    }

    MemberView accusedBy(NodeId accuser) {
        Set<NodeId> all = new TreeSet<>(accusers);
        all.add(accuser);
        return new MemberView(member, incarnation, Health.SUSPECTED, all);
    }

    MemberView failed() {
        return new MemberView(member, incarnation, Health.FAILED, Set.of());
    }

    MemberView merge(MemberView other) {
        if (incarnation != other.incarnation) {
            return incarnation > other.incarnation ? this : other;
        }
        if (health != other.health) {
            return health.compareTo(other.health) > 0 ? this : other;
        }
        if (accusers.containsAll(other.accusers)) {
            return this;
        }
        Set<NodeId> all = new TreeSet<>(accusers);
        all.addAll(other.accusers);
        return new MemberView(member, incarnation, health, all);
    }
}
