package io.balsa.discovery.balance;

import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.services.SettingsReader;
import java.time.Duration;
import java.util.Map;

/**
 * How often a call is tried, and the waits between attempts. Immutable.
 *
 * @param maxAttempts the largest number of attempts, including the first one
 * @param initialDelay the wait before the second attempt. Each wait is shortened by a random part of up to one half, so that
 *     callers that failed together do not repeat their calls together
 * @param maxDelay the longest wait
 * @param backoff the factor between a wait and the next one; at least 1
 */
public record RetryConfig(int maxAttempts, Duration initialDelay, Duration maxDelay, double backoff) {
    private static final RetryConfig DEFAULTS = new RetryConfig(3, Duration.ofMillis(50), Duration.ofSeconds(2), 2);

    private static final double MOST_JITTER = 0.5;

    /** @throws IllegalArgumentException if a number is out of its range */
    public RetryConfig {
        if (maxAttempts < 1) {
            throw new IllegalArgumentException("max_attempts must be at least 1, not " + maxAttempts);
        }
        if (initialDelay.isNegative()) {
            throw new IllegalArgumentException(
                    "initial_delay must not be negative, as " + Durations.text(initialDelay) + " is");
        }
        if (maxDelay.compareTo(initialDelay) < 0) {
            throw new IllegalArgumentException("max_delay must be at least initial_delay; " + Durations.text(maxDelay)
                    + " is less than " + Durations.text(initialDelay));
        }
        if (!(backoff >= 1) || Double.isInfinite(backoff)) {
            throw new IllegalArgumentException("backoff must be a number from 1 on, not " + backoff);
        }
    }

    /** 3 attempts; waits of 50 ms, then 100 ms, at most 2 s. */
    public static RetryConfig defaults() {
        return DEFAULTS;
    }

    /**
     * Reads the section {@code retry} of a configuration: {@code max_attempts}, {@code initial_delay}, {@code max_delay} and
     * {@code backoff}. Durations are written like {@code 100ms}. A setting that is missing has its default.
     *
     * @throws IllegalArgumentException if there is another setting, or a value is wrong
     */
    public static RetryConfig parse(Map<String, String> settings) {
        SettingsReader reader = new SettingsReader(settings);
        int maxAttempts = reader.read("max_attempts", DEFAULTS.maxAttempts, Integer::valueOf);
        Duration initialDelay = reader.read("initial_delay", DEFAULTS.initialDelay, Durations::parse);
        // A configuration may set only a longer first wait.
        Duration usualMost = initialDelay.compareTo(DEFAULTS.maxDelay) > 0 ? initialDelay : DEFAULTS.maxDelay;
        Duration maxDelay = reader.read("max_delay", usualMost, Durations::parse);
        double backoff = reader.read("backoff", DEFAULTS.backoff, Double::valueOf);
        reader.end("max_attempts, initial_delay, max_delay, backoff");
        return new RetryConfig(maxAttempts, initialDelay, maxDelay, backoff);
    }

    /** The same with another number of attempts. */
    public RetryConfig withMaxAttempts(int newMaxAttempts) {
        return new RetryConfig(newMaxAttempts, initialDelay, maxDelay, backoff);
    }

    /** The same with other waits. */
    public RetryConfig withDelays(Duration newInitialDelay, Duration newMaxDelay) {
        return new RetryConfig(maxAttempts, newInitialDelay, newMaxDelay, backoff);
    }

    /**
     * The wait before the next attempt.
     *
     * @param failures how many attempts have failed, at least 1
     * @param random from 0 to 1
     */
    long delayNanos(int failures, double random) {
        double full = Math.min(
                (double) Durations.toNanos(maxDelay),
                Durations.toNanos(initialDelay) * Math.pow(backoff, failures - 1));
        return (long) (full * (1 - MOST_JITTER * random));
    }
}
