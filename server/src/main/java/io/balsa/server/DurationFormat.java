package io.balsa.server;

import io.balsa.raft.client.Durations;
import io.balsa.raft.health.HealthText;
import java.time.Duration;

/** Reads and writes durations such as {@code 100ms}, {@code 10s} and {@code 1m30s}. */
public final class DurationFormat {
    private DurationFormat() {}

    /**
     * Reads a duration.
     *
     * @param text numbers with units from {@code h} down to {@code ns}, each unit at most once
     * @throws IllegalArgumentException with a message for the user that says how to write a duration
     */
    public static Duration parse(String text) {
        return Durations.parse(text);
    }

    /** Writes a duration in the form that {@link #parse} reads, in whole milliseconds. */
    public static String format(Duration duration) {
        return Durations.text(duration);
    }

    /** Writes a duration in its largest unit, rounded down: {@code 79 s}. */
    public static String round(Duration duration) {
        return HealthText.round(duration);
    }
}
