package io.balsa.discovery.balance;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;

/**
 * The rule by which a failing instance gets no calls for some time. Immutable.
 *
 * @param failures the number of failed calls in a row; only calls of this {@link LoadBalancer} count
 * @param time the time of the first ejection. Each further one is twice as long, until the instance has worked for as long as it
 *     was ejected last
 * @param maxTime the longest time of an ejection
 * @param maxPercent the largest part of the instances that may be ejected at once. One instance may always be, unless it is the
 *     only one. With 0, no instance is ever ejected
 */
public record EjectionConfig(int failures, Duration time, Duration maxTime, int maxPercent) {
    private static final EjectionConfig DEFAULTS =
            new EjectionConfig(5, Duration.ofSeconds(10), Duration.ofMinutes(5), 50);

    /** @throws IllegalArgumentException if a number is out of its range */
    public EjectionConfig {
        if (failures < 1) {
            throw new IllegalArgumentException("an instance is ejected after at least 1 failure, not " + failures);
        }
        if (time.isNegative() || time.isZero() || maxTime.compareTo(time) < 0) {
            throw new IllegalArgumentException(
                    "the time of ejection must be positive and not above its maximum, unlike " + Durations.text(time)
                            + " and " + Durations.text(maxTime));
        }
        if (maxPercent < 0 || maxPercent > 50) {
            throw new IllegalArgumentException("0 to 50 % of the instances may be ejected, not " + maxPercent);
        }
    }

    /** After 5 failures, for 10 s to 5 minutes, at most half of the instances. */
    public static EjectionConfig defaults() {
        return DEFAULTS;
    }

    /** No instance is ever ejected. */
    public static EjectionConfig never() {
        return DEFAULTS.withMaxPercent(0);
    }

    /** The same with another number of failures in a row. */
    public EjectionConfig withFailures(int newFailures) {
        return new EjectionConfig(newFailures, time, maxTime, maxPercent);
    }

    /** The same with other times. */
    public EjectionConfig withTimes(Duration newTime, Duration newMaxTime) {
        return new EjectionConfig(failures, newTime, newMaxTime, maxPercent);
    }

    /** The same with another share of instances that may be ejected at once. */
    public EjectionConfig withMaxPercent(int newMaxPercent) {
        return new EjectionConfig(failures, time, maxTime, newMaxPercent);
    }
}
