package io.balsa.lock;

import java.time.Duration;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Collects the counts of {@link LockMetrics}. Thread-safe. */
final class LockMeter {
    private final LongAdder begun = new LongAdder();
    private final LongAdder acquired = new LongAdder();
    private final LongAdder notAcquired = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder released = new LongAdder();
    private final LongAdder lost = new LongAdder();
    private final LongAdder renewals = new LongAdder();
    private final LongAdder failedRenewals = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();
    private final LongAccumulator longestWaitNanos = new LongAccumulator(Math::max, 0);
    private final LongAdder heldNanos = new LongAdder();
    private final LongAccumulator longestHeldNanos = new LongAccumulator(Math::max, 0);

    void begun() {
        begun.increment();
    }

    void acquired(long nanos) {
        acquired.increment();
        waitedNanos.add(nanos);
        longestWaitNanos.accumulate(nanos);
    }

    void notAcquired() {
        notAcquired.increment();
    }

    void failed() {
        failed.increment();
    }

    /**
     * Counts a lease that was released or lost.
     * @param nanos how long it was held
     */
    void ended(long nanos, boolean isLost) {
        (isLost ? lost : released).increment();
        heldNanos.add(nanos);
        longestHeldNanos.accumulate(nanos);
    }

    void renewed(boolean success) {
        (success ? renewals : failedRenewals).increment();
    }

    LockMetrics read() {
        // Read the ends before the beginnings, so that no difference is negative while other threads count.
        long allLost = lost.sum();
        long allReleased = released.sum();
        long done = notAcquired.sum();
        long broken = failed.sum();
        long granted = acquired.sum();
        return new LockMetrics(
                Math.max(0, begun.sum() - granted - done - broken),
                Math.max(0, granted - allReleased - allLost),
                granted,
                done,
                broken,
                allReleased,
                allLost,
                renewals.sum(),
                failedRenewals.sum(),
                Duration.ofNanos(waitedNanos.sum()),
                Duration.ofNanos(longestWaitNanos.get()),
                Duration.ofNanos(heldNanos.sum()),
                Duration.ofNanos(longestHeldNanos.get()));
    }
}
