package io.balsa.discovery.balance;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps calls in the caller's zone, as long as no member gets more load than others.
 *
 * <p>Assumes that callers are evenly distributed over the zones, so the callers of each zone may use an equal part of the total
 * capacity. If a zone has less than that, its excess calls go to the zones with more, in proportion to their surplus.
 */
final class ZonePreference {
    /** Sums of equal capacities may differ by rounding. */
    private static final double ALMOST = 1 - 1e-9;

    private final String own;

    /** The share per capacity in each other zone, from the last call of {@link #apply}. */
    private final Map<String, Double> factors = new HashMap<>();

    /** @param own empty for no preference */
    ZonePreference(String own) {
        this.own = own;
    }

    /**
     * Sets the shares of members, by their capacities.
     *
     * @param all includes members that can't be chosen now, because their zones have callers too
     */
    void apply(List<Member> all, List<Member> usable) {
        if (own.isEmpty()) {
            usable.forEach(member -> member.setShare(member.capacity()));
            return;
        }
        Set<String> zones = new HashSet<>(Set.of(own));
        all.forEach(member -> zones.add(zone(member)));
        Map<String, Double> capacities = new HashMap<>();
        usable.forEach(member -> capacities.merge(zone(member), member.capacity(), Double::sum));
        double fair =
                capacities.values().stream().mapToDouble(capacity -> capacity).sum() / zones.size();
        double missing = fair - capacities.getOrDefault(own, 0.0);
        boolean isEnough = missing <= fair * (1 - ALMOST);
        capacities.remove(own);
        double spare = capacities.values().stream()
                .mapToDouble(capacity -> Math.max(0, capacity - fair))
                .sum();
        factors.clear();
        if (!isEnough) {
            capacities.forEach(
                    (zone, capacity) -> factors.put(zone, missing * Math.max(0, capacity - fair) / spare / capacity));
        }
        usable.forEach(member -> member.setShare(shareOf(member, member.capacity())));
    }

    /** The share of a member with a capacity, by the last call of {@link #apply}. */
    double shareOf(Member member, double capacity) {
        return own.isEmpty() || own.equals(zone(member))
                ? capacity
                : capacity * factors.getOrDefault(zone(member), 0.0);
    }

    private static String zone(Member member) {
        return member.instance().zone();
    }
}
