package io.balsa.cap.availability;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * When and how a node gives up answering all requests in full.
 *
 * @param isAutomatic whether it happens by itself, not only by command
 * @param threshold the share of failed or slow requests above which it happens; above 0, up to 1
 * @param window over which requests are counted; 100 ms to 10 minutes. A degraded node tries again after this time
 * @param slowRequest a request that takes longer counts as failed; from 1 ms to 10 minutes
 */
public record DegradationOptions(
        boolean isAutomatic, double threshold, DegradationStrategy strategy, Duration window, Duration slowRequest) {
    /** The shortest window. */
    public static final Duration MIN_WINDOW = Duration.ofMillis(100);

    /** The longest window and request. */
    public static final Duration LONGEST = Duration.ofMinutes(10);

    /** By itself, when half of the requests of 10 s failed or took more than 1 s; then reads from the nearest node. */
    public static final DegradationOptions DEFAULT = new DegradationOptions(
            true, 0.5, DegradationStrategy.READ_REPLICA, Duration.ofSeconds(10), Duration.ofSeconds(1));

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if a value is out of them
     */
    public DegradationOptions {
        Objects.requireNonNull(strategy, "strategy");
        if (!(threshold > 0 && threshold <= 1)) {
            throw new IllegalArgumentException("the threshold is above 0 and up to 1, not " + threshold);
        }
        Durations.requireBetween(MIN_WINDOW, LONGEST, "the window", window);
        Durations.requireBetween(Duration.ofMillis(1), LONGEST, "the time of a slow request", slowRequest);
    }
}
