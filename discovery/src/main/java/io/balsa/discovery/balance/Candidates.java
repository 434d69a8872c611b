package io.balsa.discovery.balance;

import java.util.function.LongSupplier;

/** The members that can be chosen now. Immutable; each change creates a new object. */
final class Candidates {
    /**
     * Few members are to be avoided, so this many draws nearly always find another one, unless the others have no share of the
     * calls.
     */
    private static final int ATTEMPTS = 8;

    private final Chooser chooser;
    private final Member[] members;
    private final LongSupplier random;

    /** @param members includes members that get calls only if all others are avoided, such as those in another zone */
    Candidates(Chooser chooser, Member[] members, LongSupplier random) {
        this.chooser = chooser;
        this.members = members;
        this.random = random;
    }

    Candidates with(Chooser amended) {
        return new Candidates(amended, members, random);
    }

    Member choose(CallRequest request) {
        Member first = chooser.choose(request, 0);
        return request.avoids(first) ? another(request, first) : first;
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
