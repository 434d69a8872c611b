package io.balsa.discovery.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reduces the capacity of new members at first, until their code is compiled and their caches are filled. Not thread-safe.
 *
 * <p>Applies only while at most half of the members are new. Otherwise, the few old members could not handle the remaining calls.
 */
final class SlowStart {
    private static final double FIRST = 0.1;
    private static final int STEPS = 10;

    private final long nanos;
    private final Map<Member, Long> begun = new HashMap<>();
    private boolean isActive;

    SlowStart(long nanos) {
        this.nanos = nanos;
    }

    void begin(Member member, long now) {
        if (nanos > 0) {
            begun.put(member, now);
        }
    }

    void forget(Member member) {
        begun.remove(member);
    }

    /** Sets the capacities of members. */
    void apply(List<Member> members, long now) {
        begun.values().removeIf(start -> now - start >= nanos);
        long all = members.stream().mapToLong(Member::weight).sum();
        long young = members.stream()
                .filter(begun::containsKey)
                .mapToLong(Member::weight)
                .sum();
        isActive = 2 * young <= all;
        members.forEach(member -> member.setCapacity(capacityOf(member, now)));
    }

    /** The capacity of a member, by the proportion of new ones at the last call of {@link #apply}. */
    double capacityOf(Member member, long now) {
        Long start = isActive ? begun.get(member) : null;
        return member.weight() * (start == null ? 1 : Math.min(1, warmth(now - start)));
    }

    private double warmth(long age) {
        return FIRST + (1 - FIRST) * age / nanos;
    }

    /** The time until {@link #apply} must be called again. */
    long nextNanos() {
        return begun.isEmpty() ? Long.MAX_VALUE : nanos / STEPS + 1;
    }
}
