package io.balsa.discovery.balance;

import java.util.function.LongSupplier;

/** The members that can be chosen now. Immutable; each change creates a new object. */
final class Candidates {
    /**
     * Few members are to be avoided, so this many draws nearly always find another one, unless the others have no share of the
     * calls.
     */
    private static final int ATTEMPTS = 8;

    private static final double UNIT = 0x1p-53;

    private final Chooser chooser;
    private final Member[] members;
    private final LoadBalancerConfig config;
    private final LongSupplier random;

    /** @param members includes members that get calls only if all others are avoided, such as those in another zone */
    Candidates(Chooser chooser, Member[] members, LoadBalancerConfig config, LongSupplier random) {
        this.chooser = chooser;
        this.members = members;
        this.config = config;
        this.random = random;
    }

    Candidates with(Chooser amended) {
        return new Candidates(amended, members, config, random);
    }

    Member choose(CallRequest request) {
        Member first = chooser.choose(request, 0);
        if (request.hasFailedInZoneOf(first) && !config.zone().isEmpty()) {
            Member elsewhere = inAnotherZone(request);
            if (elsewhere != null) {
                return elsewhere;
            }
        }
        return request.avoids(first) ? another(request, first) : first;
    }

    /**
     * Draws a member of a zone in which the call has not failed, or returns null. The chooser can't do that, because
     * other zones usually have no share. Weighted rendezvous hashing follows the capacities, and keeps a key together.
     */
    private Member inAnotherZone(CallRequest request) {
        long point =
                config.strategy() == LoadBalancingStrategy.CONSISTENT_HASH ? request.keyHash() : random.getAsLong();
        Member best = null;
        double bestScore = Double.NEGATIVE_INFINITY;
        for (Member member : members) {
            if (member.place() != Member.NOWHERE && !request.hasFailedInZoneOf(member) && !request.avoids(member)) {
                double score = Math.log((Hash.mix(point ^ member.seed()) >>> 11) * UNIT) / member.capacity();
                if (score >= bestScore) {
                    best = member;
                    bestScore = score;
                }
            }
        }
        return best;
    }

    private Member another(CallRequest request, Member first) {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            Member next = chooser.choose(request, attempt);
            if (!request.avoids(next)) {
                return next;
            }
        }
        int start = (int) Long.remainderUnsigned(random.getAsLong(), members.length);
        for (int i = 0; i < members.length; i++) {
            Member next = members[(start + i) % members.length];
            if (!request.avoids(next) && next.place() != Member.NOWHERE) {
                return next;
            }
        }
        return first;
    }
}
