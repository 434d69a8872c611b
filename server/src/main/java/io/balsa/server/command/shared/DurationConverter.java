package io.balsa.server.command.shared;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations from options, up to the longest that a cluster accepts. */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** The longest time to live and the longest wait that a cluster accepts. */
    public static final Duration LONGEST = Duration.ofHours(24);

    @Override
    public Duration convert(String text) {
        Duration duration;
        try {
            duration = Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is more than " + Durations.text(LONGEST));
        }
        return duration;
    }
}
