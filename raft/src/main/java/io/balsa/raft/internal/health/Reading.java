package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What one rule says about one subject now, and how {@link FindingLog} words it. The texts are built only when they are needed.
 *
 * @param subject distinguishes the readings of a part, such as by the name of a service
 * @param finding empty if all is well
 * @param delay how long the finding must last until it is logged
 * @param line for the log, given how long the finding has lasted: the warning, or without a finding, the recovery
 */
public record Reading(
        Part part, String subject, Optional<Health.Finding> finding, Duration delay, Function<Duration, String> line) {
    static Reading well(Part part, String subject, Function<Duration, String> recovery) {
        return new Reading(part, subject, Optional.empty(), Duration.ZERO, recovery);
    }

    static Reading warning(Part part, String subject, NodeId member, String detail) {
        return new Reading(
                part,
                subject,
                Optional.of(new Health.Finding(member, part.label(), false, detail)),
                Duration.ZERO,
                time -> detail);
    }

    Reading loggedAfter(Duration newDelay) {
        return loggedAfter(newDelay, line);
    }

    Reading loggedAfter(Duration newDelay, Function<Duration, String> warning) {
        return new Reading(part, subject, finding, newDelay, warning);
    }

    public static List<Health.Finding> findings(List<Reading> readings) {
        return readings.stream().flatMap(reading -> reading.finding.stream()).toList();
    }
}
