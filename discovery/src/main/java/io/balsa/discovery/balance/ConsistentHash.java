package io.balsa.discovery.balance;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the member that owns the key's slot. If that member has too many open calls for its share, a fixed sequence of further
 * slots, spread over all members, is tried (consistent hashing with bounded loads and random jumps).
 */
final class ConsistentHash implements Chooser {
    /** How many open calls a member may have, compared with its share of all. */
    private static final double MOST_LOAD = 1.25;

    /**
     * Open calls that are always allowed. If there are only a few calls, each member with one would otherwise be above the
     * average.
     */
    private static final int FREE = 4;

    /** At most four of five members can be at their limit, so this many jumps fail for less than one call in a thousand. */
    private static final int JUMPS = 32;

    private static final int SHIFT = Long.SIZE - Integer.numberOfTrailingZeros(HashSlots.COUNT);

    private final Member[] owners;
    private final double sum;
    private final AtomicInteger allOpen;

    ConsistentHash(HashSlots slots, AtomicInteger allOpen) {
        this.owners = slots.owners();
        this.sum = slots.sum();
        this.allOpen = allOpen;
    }

    @Override
    public Member choose(CallRequest request, int attempt) {
        long hash = request.keyHash() + (long) attempt * JUMPS * Hash.GOLDEN;
        Member owner = owners[(int) (Hash.mix(hash) >>> SHIFT)];
        return owner.open() < FREE || hasRoom(owner) ? owner : jump(hash, owner);
    }

    private boolean hasRoom(Member member) {
        return member.open() < Math.max(FREE, MOST_LOAD * (allOpen.get() + 1) * member.share() / sum);
    }

    private Member jump(long hash, Member owner) {
        Member least = owner;
        for (int i = 1; i < JUMPS; i++) {
            Member next = owners[(int) (Hash.mix(hash + i * Hash.GOLDEN) >>> SHIFT)];
            if (hasRoom(next)) {
                return next;
            }
            if (next.open() * least.share() < least.open() * next.share()) {
                least = next;
            }
        }
        return least;
    }
}
