package io.balsa.cap.detection;

import java.time.Duration;
import java.util.Objects;

/**
 * When a member counts as out of reach.
 *
 * @param interval from one round of messages to the next; 10 ms to 1 minute
 * @param timeout how long an answer may take; at most the interval, and half of it for {@link DetectionStrategy#GOSSIP}, which asks
 *     through others in the second half. With {@link DetectionStrategy#HEARTBEAT}, how late a heartbeat may be, up to 1 minute
 * @param suspicionThreshold a member is suspected after this many rounds without an answer; 1 to 100
 * @param failureThreshold a member has failed after this many rounds without an answer, with gossip after as many rounds of suspicion;
 *     from the suspicion threshold to 100
 */
public record DetectionOptions(
        DetectionStrategy strategy, Duration interval, Duration timeout, int suspicionThreshold, int failureThreshold) {
    /** The shortest interval. */
    public static final Duration MIN_INTERVAL = Duration.ofMillis(10);

    /** The longest interval. */
    public static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    /** The highest threshold. */
    public static final int MAX_THRESHOLD = 100;

    /** Heartbeats each 500 ms, 200 ms for an answer, suspicion after 2 rounds, failure after 4. */
    public static final DetectionOptions DEFAULT =
            new DetectionOptions(DetectionStrategy.HEARTBEAT, Duration.ofMillis(500), Duration.ofMillis(200), 2, 4);

    /**
     * Checks what belongs together.
     *
     * @throws IllegalArgumentException if a value is out of its bounds
     */
    public DetectionOptions {
        Objects.requireNonNull(strategy, "strategy");
        if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
            throw new IllegalArgumentException(
                    "the interval is from 10 ms to 1 minute, not " + interval.toMillis() + " ms");
        }
        Duration longest =
                switch (strategy) {
                    case HEARTBEAT -> MAX_INTERVAL;
                    case PING -> interval;
                    case GOSSIP -> interval.dividedBy(2);
                };
        if (timeout.toMillis() < 1 || timeout.compareTo(longest) > 0) {
            throw new IllegalArgumentException("the timeout is from 1 ms to " + longest.toMillis()
                    + " ms with this strategy and interval, not " + timeout.toMillis() + " ms");
        }
        if (suspicionThreshold < 1 || failureThreshold < suspicionThreshold || failureThreshold > MAX_THRESHOLD) {
            throw new IllegalArgumentException(
                    "the suspicion threshold is at least 1, and the failure threshold from that to " + MAX_THRESHOLD
                            + ", not " + suspicionThreshold + " and " + failureThreshold);
        }
    }

    /** The same with another strategy. */
    public DetectionOptions with(DetectionStrategy other) {
        return new DetectionOptions(other, interval, timeout, suspicionThreshold, failureThreshold);
    }
}
