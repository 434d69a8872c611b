package io.balsa.cap.internal.availability;

import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.TimeUnit;

/**
 * What a limit says to a request.
 *
 * @param isAdmitted whether the request may be served
 * @param waitNanos for an admitted request, when it may be served; for another, when to come back. Nanoseconds from now
 */
public record Admission(boolean isAdmitted, long waitNanos) {
    /** Serve the request now. */
    public static final Admission NOW = new Admission(true, 0);

    static Admission refused(long waitNanos) {
        return new Admission(false, Math.max(1, waitNanos));
    }

    /** The same in milliseconds, rounded up. */
    public long waitMillis() {
        return TimeUnit.NANOSECONDS.toMillis(waitNanos + TimeUnit.MILLISECONDS.toNanos(1) - 1);
    }

    /** What the client of a rejected request is told. */
    public String rejection() {
        return "RateLimited: too many requests; come back in " + waitMillis()
                + " ms, or raise cap.availability.rate_limit";
    }

    /** The same for a client of the Raft protocol. */
    public ClientResponse.Busy rejection(int ratePerSecond) {
        return new ClientResponse.Busy(
                rejection() + " from " + ratePerSecond + " per second", ClientResponse.Code.RATE_LIMIT, ratePerSecond);
    }
}
