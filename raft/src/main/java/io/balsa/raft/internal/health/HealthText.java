package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the figures in findings. */
public final class HealthText {
    private HealthText() {}

    /** Writes a duration in its largest unit, rounded down: {@code 79 s}. */
    public static String round(Duration duration) {
        if (duration.toMillis() < 1_000) {
            return duration.toMillis() + " ms";
        } else if (duration.toMinutes() < 2) {
            return duration.toSeconds() + " s";
        } else if (duration.toHours() < 2) {
            return duration.toMinutes() + " min";
        }
        return duration.toHours() + " h";
    }

    static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / (double) (1 << 20));
    }

    static String names(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::toString).collect(Collectors.joining(", "));
    }
}
