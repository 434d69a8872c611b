package io.balsa.transaction.saga;

import java.time.Duration;
import java.util.Objects;

/**
 * For how long a step is tried. Immutable.
 *
 * @param timeout of one attempt. Then its thread is interrupted, and the step is tried again, since it may have had no effect
 * @param attempts how often the step is tried before the saga is compensated; for a final step, before the saga waits for a human
 * @param compensationAttempts how often the compensation is tried before the saga waits for a human
 * @param firstPause between the first two attempts. Each later pause is twice as long
 * @param longestPause the limit of the pauses
 */
public record StepOptions(
        Duration timeout, int attempts, int compensationAttempts, Duration firstPause, Duration longestPause) {
    private static final int MANY_ATTEMPTS = 20;
    private static final StepOptions DEFAULTS =
            new StepOptions(Duration.ofSeconds(10), 5, MANY_ATTEMPTS, Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** @throws IllegalArgumentException if a number or duration is not positive */
    public StepOptions {
        requirePositive("the timeout", timeout);
        requirePositive("the first pause", firstPause);
        requirePositive("the longest pause", longestPause);
        if (attempts < 1 || compensationAttempts < 1) {
            throw new IllegalArgumentException("a step needs at least one attempt, and its compensation too");
        }
    }

    static void requirePositive(String what, Duration duration) {
        if (Objects.requireNonNull(duration, what).toMillis() < 1) {
            throw new IllegalArgumentException(what + " must be at least 1 ms, not " + duration);
        }
    }

    /**
     * 10 s for each attempt. A step is tried 5 times, its compensation 20 times, with pauses of 1 s, 2 s, 4 s and so on, up to a minute.
     */
    public static StepOptions defaults() {
        return DEFAULTS;
    }

    /** The defaults of a final step: it is tried 20 times, for about a quarter of an hour. */
    public static StepOptions defaultsOfFinalSteps() {
        return DEFAULTS.withAttempts(MANY_ATTEMPTS);
    }

    /** The same with another {@link #timeout}. */
    public StepOptions withTimeout(Duration newTimeout) {
        return new StepOptions(newTimeout, attempts, compensationAttempts, firstPause, longestPause);
    }

    /** The same with another number of {@link #attempts}. */
    public StepOptions withAttempts(int newAttempts) {
        return new StepOptions(timeout, newAttempts, compensationAttempts, firstPause, longestPause);
    }

    /** The same with another number of {@link #compensationAttempts}. */
    public StepOptions withCompensationAttempts(int newAttempts) {
        return new StepOptions(timeout, attempts, newAttempts, firstPause, longestPause);
    }

    /** The same with other pauses between attempts. */
    public StepOptions withPauses(Duration first, Duration longest) {
        return new StepOptions(timeout, attempts, compensationAttempts, first, longest);
    }

    int attemptsOf(SagaProgress.Task task) {
        return task.compensates() ? compensationAttempts : attempts;
    }

    /** @param failures how often the step has failed, at least once */
    long pauseMillis(int failures) {
        long pause = firstPause.toMillis();
        for (int i = 1; i < failures && pause < longestPause.toMillis(); i++) {
            pause *= 2;
        }
        return Math.min(pause, longestPause.toMillis());
    }
}
