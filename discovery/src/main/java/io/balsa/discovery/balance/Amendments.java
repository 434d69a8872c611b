package io.balsa.discovery.balance;

import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Applies changes to a {@link Chooser} in constant time, without rebuilding it. A member that has left is drawn and rejected. Members that have
 * joined are in a list beside the chooser, and get their share of the calls at random. Not thread-safe, but its choosers are.
 */
final class Amendments {
    /** At most this part of the members, and of all shares, changes before a rebuild. So a change costs a constant part of one. */
    private static final int MAX_PART = 16;

    /** Only a thread with an outdated chooser finds no member in so many draws. */
    private static final int MAX_DRAWS = 64;

    private static final double UNIT = 0x1p-53;

    private final Chooser base;
    private final double baseShares;
    private final LongSupplier random;

    // Only appended to, so that earlier choosers can share them.
    private final Member[] joined;
    private final double[] joinedSharesThrough;
    private int joinedCount;

    private int changes;
    private double changedShares;

    /** @param baseShares the sum over the members of the chooser */
    Amendments(Chooser base, int members, double baseShares, LongSupplier random) {
        this.base = base;
        this.baseShares = baseShares;
        this.random = random;
        joined = new Member[members / MAX_PART];
        joinedSharesThrough = new double[joined.length];
    }

    /**
     * Counts a change.
     *
     * @param shares those that it removes and adds, together
     * @return false if it is time for a rebuild instead
     */
    boolean admit(double shares) {
        changes++;
        changedShares += shares;
        return changes <= joined.length && changedShares <= baseShares / MAX_PART;
    }

    /** Adds a member with its current share, after {@link #admit}. */
    void add(Member member) {
        joined[joinedCount] = member;
        joinedSharesThrough[joinedCount] = joinedShares(joinedCount) + member.share();
        member.setPlace(joinedCount);
        joinedCount++;
    }

    private double joinedShares(int count) {
        return count == 0 ? 0 : joinedSharesThrough[count - 1];
    }

    /** The chooser with all changes so far. */
    Chooser chooser() {
        int count = joinedCount;
        double joinedShares = joinedShares(count);
        return (request, attempt) -> {
            for (int draw = 0; draw < MAX_DRAWS; draw++) {
                double point = (random.getAsLong() >>> 11) * UNIT * (joinedShares + baseShares);
                int place = point < joinedShares ? placeOf(point, count) : Member.IN_CHOOSER;
                Member member = place == Member.IN_CHOOSER ? base.choose(request, attempt) : joined[place];
                if (member.place() == place) {
                    return member;
                }
            }
            return base.choose(request, attempt);
        };
    }

    private int placeOf(double point, int count) {
        int found = Arrays.binarySearch(joinedSharesThrough, 0, count, point);
        return found < 0 ? -found - 1 : found;
    }
}
