package io.balsa.raft.internal.node.requests;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the unanswered requests of one kind, in count and in bytes. Thread-safe. */
public final class Budget {
    /** Count and bytes share a word, so that taking and giving back is one step each: the count lies above these bits. */
    private static final int BYTES_BITS = 40;

    private static final long ONE = 1L << BYTES_BITS;
    private static final long BYTES_MASK = ONE - 1;
    /** Half of what these bits can hold, so that requests that are about to be refused do not change the count's bits. */
    private static final long LARGEST_BYTES = BYTES_MASK / 2;

    public static final int LARGEST_COUNT = 1 << (Long.SIZE - BYTES_BITS - 2);

    private final int maxCount;
    private final long maxBytes;
    private final ClientResponse tooMany;
    private final ClientResponse tooLarge;
    private final AtomicLong taken = new AtomicLong();

    /**
     * @param what the requests, in refusals
     * @param maxCount at most {@link #LARGEST_COUNT}
     * @param maxBytes more than half a terabyte counts as that
     */
    public Budget(String what, int maxCount, long maxBytes) {
        Invariant.check(maxCount <= LARGEST_COUNT, "no more than %d are counted, not %d", LARGEST_COUNT, maxCount);
        this.maxCount = maxCount;
        this.maxBytes = Math.min(maxBytes, LARGEST_BYTES);
        this.tooMany = new ClientResponse.Busy("this node takes at most " + maxCount + " unanswered " + what);
        this.tooLarge = new ClientResponse.Busy(
                "the unanswered " + what + " of this node may have at most " + this.maxBytes + " bytes together");
    }

    /** Takes the capacity for several requests, or for none. */
    boolean tryTake(int count, long size) {
        if (size > maxBytes || count > maxCount) {
            return false;
        }
        long now = taken.addAndGet(count * ONE + size);
        if (countOf(now) > maxCount || (now & BYTES_MASK) > maxBytes) {
            giveBack(count, size);
            return false;
        }
        return true;
    }

    /** The answer to a request for which there was no room a moment ago; it says which limit was met. */
    ClientResponse refusal(int requests) {
        return count() + requests > maxCount ? tooMany : tooLarge;
    }

    void giveBack(long size) {
        giveBack(1, size);
    }

    /** Gives back the room of several, in one step. */
    void giveBack(int count, long size) {
        taken.addAndGet(-count * ONE - size);
    }

    int count() {
        return countOf(taken.get());
    }

    private static int countOf(long value) {
        return (int) (value >> BYTES_BITS);
    }
}
