package io.balsa.cap.internal.availability;

import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitStrategy;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * {@link RateLimitStrategy#SLIDING_WINDOW}. Requests are counted in slots of a tenth of a second. Of the slot that is just leaving the
 * window, the part counts that is still in it.
 */
final class SlidingWindowLimiter implements RateLimiter {
    private static final int SLOTS = 10;
    private static final long SLOT_NANOS = TimeUnit.SECONDS.toNanos(1) / SLOTS;

    private final RateLimit limit;
    private final long beganNanos;
    // Guarded by this.
    /** The present slot, and those of the second before it. */
    private final int[] counts = new int[SLOTS + 1];

    private long slot;
    /** Of all slots but the oldest. */
    private int recent;

    SlidingWindowLimiter(RateLimit limit, long nowNanos) {
        this.limit = limit;
        beganNanos = nowNanos;
    }

    @Override
    public synchronized Admission admit(long nowNanos) {
        long nanos = Math.max(0, nowNanos - beganNanos);
        advance(Math.max(slot, nanos / SLOT_NANOS));
        long waitNanos = nanosUntilRoom(Math.max(0, nanos - slot * SLOT_NANOS));
        if (waitNanos > 0) {
            return Admission.refused(waitNanos);
        }
        counts[index(slot)]++;
        recent++;
        return Admission.NOW;
    }

    /** Looks at the present slot, and then at each later one, until there is room for one more request. */
    private long nanosUntilRoom(long inSlotNanos) {
        int counted = recent;
        int present = index(slot);
        int index = present;
        for (int ahead = 0; ahead <= SLOTS; ahead++) {
            index = index == SLOTS ? 0 : index + 1;
            int leaving = counts[index];
            counted -= ahead == 0 ? 0 : leaving;
            long free = limit.requestsPerSecond() - counted - 1L;
            if (free >= 0 && (ahead > 0 || counts[present] < limit.burstSize())) {
                // Rounded to the nearest request: otherwise one would stay counted for too long, which matters where
                // few pass.
                long fitsNanos = leaving <= free ? 0 : SLOT_NANOS - (2 * free + 1) * SLOT_NANOS / (2L * leaving);
                return Math.max(0, ahead * SLOT_NANOS + fitsNanos - inSlotNanos);
            }
        }
        throw new IllegalStateException("a rate of at least 1 has room in an empty window");
    }

    private void advance(long newSlot) {
        if (newSlot - slot > SLOTS) {
            Arrays.fill(counts, 0);
            recent = 0;
            slot = newSlot;
        }
        while (slot < newSlot) {
            slot++;
            counts[index(slot)] = 0;
            recent -= counts[index(slot + 1)];
        }
    }

    private static int index(long slot) {
        return (int) (slot % (SLOTS + 1));
    }
}
