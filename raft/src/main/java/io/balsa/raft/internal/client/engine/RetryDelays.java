package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.Backoff;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The backoff of a client's calls. In a long outage its maximum grows, so that returning servers do not meet all clients at once. */
final class RetryDelays {
    private static final long MAX_IN_AN_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A delay is at most the duration of the outage divided by this number, once that exceeds the usual maximum. */
    private static final int OUTAGE_DIVISOR = 16;

    private final Backoff backoff;
    private final RandomGenerator random;
    private boolean isOutage;
    private long outageSinceNanos;

    RetryDelays(Backoff backoff, RandomGenerator random) {
        this.backoff = backoff;
        this.random = random;
    }

    /** Notes that a request was served, which ends an outage. */
    void served() {
        isOutage = false;
    }

    /** @param retries how often the call has backed off before */
    long delayNanos(int retries, long nowNanos) {
        if (!isOutage) {
            outageSinceNanos = nowNanos;
            isOutage = true;
        }
        long inOutage = Math.min(MAX_IN_AN_OUTAGE_NANOS, (nowNanos - outageSinceNanos) / OUTAGE_DIVISOR);
        return backoff.upTo(Math.max(backoff.maxNanos(), inOutage)).jitteredNanos(retries, random);
    }
}
