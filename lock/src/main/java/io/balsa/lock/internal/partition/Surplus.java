package io.balsa.lock.internal.partition;

import io.balsa.statemachine.session.Session;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Balances the remainders of the groups that a session has joined, which would all stay with the oldest instance.
 *
 * <p>Only groups with the same sessions are compared, so these all see the same totals. A move narrows a gap of two or more, so the moves come to
 * an end. Thread-safe.
 */
final class Surplus {
    private static final Map<Session, Surplus> BY_SESSION = Collections.synchronizedMap(new WeakHashMap<>());

    /** Per group and session: 1 if it has a partition more than others, else 0. */
    private final Map<GroupKeys, Map<Long, Integer>> groups = new HashMap<>();

    private final Map<Set<Long>, Map<Long, Integer>> totals = new HashMap<>();

    static Surplus of(Session session) {
        return BY_SESSION.computeIfAbsent(session, same -> new Surplus());
    }

    /** @param surplus empty if the group takes no part */
    synchronized void report(GroupKeys group, Map<Long, Integer> surplus) {
        add(groups.getOrDefault(group, Map.of()), -1);
        add(surplus, 1);
        groups.compute(group, (same, former) -> surplus.isEmpty() ? null : surplus);
    }

    private void add(Map<Long, Integer> surplus, int sign) {
        Map<Long, Integer> total = totals.computeIfAbsent(Set.copyOf(surplus.keySet()), same -> new HashMap<>());
        surplus.forEach((session, extra) -> total.merge(session, sign * extra, Integer::sum));
        if (total.values().stream().allMatch(sum -> sum == 0)) {
            totals.remove(surplus.keySet());
        }
    }

    /** The session that should take a surplus partition. The move counts at once, so that the next group chooses another. */
    synchronized Optional<Long> move(GroupKeys group, long from) {
        Map<Long, Integer> surplus = new HashMap<>(groups.getOrDefault(group, Map.of()));
        if (surplus.getOrDefault(from, 0) == 0) {
            return Optional.empty();
        }
        Map<Long, Integer> total = totals.get(surplus.keySet());
        Optional<Long> receiver = surplus.keySet().stream()
                .filter(session -> surplus.get(session) == 0 && total.get(from) - total.get(session) >= 2)
                .min(Comparator.comparing(total::get));
        receiver.ifPresent(to -> {
            surplus.putAll(Map.of(from, 0, to, 1));
            report(group, surplus);
        });
        return receiver;
    }
}
