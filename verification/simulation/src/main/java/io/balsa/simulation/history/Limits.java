package io.balsa.simulation.history;

import java.time.Duration;
import java.util.Objects;

/**
 * The limits of a check. If they do not suffice, the verdict is {@link Verdict.Outcome#UNKNOWN}.
 *
 * @param time the time for the verdict; finding a counterexample may take the same time again
 * @param maxConfigurations the maximum number of remembered configurations of one partition, which limits the memory
 */
public record Limits(Duration time, int maxConfigurations) {
    /** Ten seconds, and at most some hundred megabytes. */
    public static final Limits DEFAULT = new Limits(Duration.ofSeconds(10), 2_000_000);

    public Limits {
        Objects.requireNonNull(time, "time");
    }

    /** These limits with another time. */
    public Limits withTime(Duration newTime) {
        return new Limits(newTime, maxConfigurations);
    }
}
