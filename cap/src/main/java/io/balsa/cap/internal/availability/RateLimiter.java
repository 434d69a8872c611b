package io.balsa.cap.internal.availability;

import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitStrategy;

/** Lets a limited number of requests through. Thread-safe. */
interface RateLimiter {
    static RateLimiter of(RateLimitStrategy strategy, RateLimit limit, long nowNanos) {
        return strategy == RateLimitStrategy.SLIDING_WINDOW
                ? new SlidingWindowLimiter(limit, nowNanos)
                : new BucketLimiter(limit, strategy == RateLimitStrategy.LEAKY_BUCKET, nowNanos);
    }

    /**
     * Asks for one request.
     *
     * @param nowNanos of a clock that never goes back. Threads may come with times in another order
     */
    Admission admit(long nowNanos);
}
