package io.balsa.discovery.balance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Divides the hash space into equal slots and gives each to one member, in proportion to the shares (weighted rendezvous
 * hashing).
 *
 * <p>Each member has a random time of arrival at each slot, exponentially distributed with its share as the rate. The first to
 * arrive owns the slot. So a new member takes slots from others, and a removed member leaves its slots to others. No other slot
 * changes its owner. The result does not depend on the order in which the members came, and is the same in each process.
 *
 * <p>Not thread-safe.
 */
final class HashSlots {
    /** With 100 members of equal shares, their slots differ by 4 % on average; with 1,000, by 12 %. */
    static final int COUNT = 1 << 16;

    private static final double UNIT = 0x1p-53;
    private static final double HALF = 0.5;

    private final Member[] owners = new Member[COUNT];
    private final double[] arrivals = new double[COUNT];
    // The members for which the owners were found, with the numbers that the inner loop needs side by side in memory.
    private final Map<Member, Integer> positions = new HashMap<>();
    private Member[] members = new Member[1];
    private long[] seeds = new long[1];
    private double[] shares = new double[1];
    private double sum;

    /** The owners as last returned; null after a change. */
    private Member[] result;

    /** Finds the owners for these members and their current shares. This takes longest if many shares have changed. */
    void place(List<Member> wanted) {
        Set<Member> leaving = new HashSet<>(positions.keySet());
        List<Member> joining = new ArrayList<>();
        for (Member member : wanted) {
            Integer position = positions.get(member);
            if (position != null && shares[position] == member.share()) {
                leaving.remove(member);
            } else {
                joining.add(member);
            }
        }
        change(leaving, joining);
        // Without the rounding errors of earlier changes.
        sum = Arrays.stream(shares, 0, positions.size()).sum();
    }

    /**
     * Takes the same time per member however many others there are: a member owns fewer slots when more contend for each.
     *
     * @param leaving may have members that own nothing
     * @param joining with their current shares
     */
    void change(Set<Member> leaving, List<Member> joining) {
        if (leaving.isEmpty() && joining.isEmpty()) {
            return;
        }
        leaving.forEach(this::remove);
        int staying = positions.size();
        joining.forEach(this::append);
        Member onlyLeaving = leaving.size() == 1 ? leaving.iterator().next() : null;
        for (int slot = 0; slot < COUNT; slot++) {
            // The set would have to fetch each owner from the heap.
            Member owner = owners[slot];
            boolean isVacant = owner == null || (leaving.size() > 1 ? leaving.contains(owner) : owner == onlyLeaving);
            if (isVacant) {
                arrivals[slot] = Double.POSITIVE_INFINITY;
            }
            offer(slot, isVacant ? 0 : staying, positions.size());
        }
        result = null;
    }

    /** The owner of each slot. Later changes leave the array alone. */
    Member[] owners() {
        if (result == null) {
            result = owners.clone();
        }
        return result;
    }

    /** The sum of all shares. */
    double sum() {
        return sum;
    }

    private void remove(Member member) {
        Integer position = positions.remove(member);
        if (position == null) {
            return;
        }
        sum -= shares[position];
        int last = positions.size();
        if (position < last) {
            members[position] = members[last];
            seeds[position] = seeds[last];
            shares[position] = shares[last];
            positions.put(members[position], position);
        }
        members[last] = null;
    }

    private void append(Member member) {
        int position = positions.size();
        if (position == members.length) {
            members = Arrays.copyOf(members, 2 * position);
            seeds = Arrays.copyOf(seeds, 2 * position);
            shares = Arrays.copyOf(shares, 2 * position);
        }
        positions.put(member, position);
        members[position] = member;
        seeds[position] = member.seed();
        shares[position] = member.share();
        sum += shares[position];
    }

    /** Lets the members in a range of positions contend for a slot. */
    private void offer(int slot, int from, int to) {
        for (int i = from; i < to; i++) {
            double random = ((Hash.mix(seeds[i] + slot * Hash.GOLDEN) >>> 11) + HALF) * UNIT;
            // Avoid the slow logarithm if possible: -ln(x) is never less than 1 - x.
            if (1 - random < arrivals[slot] * shares[i]) {
                double arrival = -StrictMath.log(random) / shares[i];
                if (arrival < arrivals[slot]) {
                    arrivals[slot] = arrival;
                    owners[slot] = members[i];
                }
            }
        }
    }
}
