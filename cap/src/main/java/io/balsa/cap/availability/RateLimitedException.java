package io.balsa.cap.availability;

import io.balsa.cap.internal.availability.Admission;
import io.balsa.raft.client.NotAppliedException;
import java.time.Duration;

/** A client has sent more requests than it may, or all clients together have. The request had no effect. */
public final class RateLimitedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    /** @param admission a refusal */
    RateLimitedException(Admission admission) {
        super(admission.rejection());
        retryAfter = Duration.ofNanos(admission.waitNanos());
    }

    /** How long to wait before the same is tried again. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
