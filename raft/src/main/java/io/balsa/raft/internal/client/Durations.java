package io.balsa.raft.internal.client;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts durations to numbers and texts. A duration of 73 years or more counts as unlimited. It becomes a number that can be added
 * to a time of the monotonic clock, and to another such number, without an overflow.
 */
public final class Durations {
    private static final long FOR_EVER_NANOS = Long.MAX_VALUE / 4;
    private static final Duration ONE_MILLI = Duration.ofMillis(1);
    private static final Duration FOR_EVER = Duration.ofNanos(FOR_EVER_NANOS);
    /** A constant, since {@link Duration#negated} computes with a {@code BigDecimal}, and each request comes by here. */
    private static final Duration FOR_EVER_AGO = Duration.ofNanos(-FOR_EVER_NANOS);

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final String DECIMAL = "(\\d{1,9}(?:\\.\\d{1,9})?|\\.\\d{1,9})";
    private static final Pattern PARTS =
            Pattern.compile("(?:#h)?(?:#m)?(?:#s)?(?:#ms)?(?:#[uµμ]s)?(?:#ns)?".replace("#", DECIMAL));
    /** Of the groups of {@link #PARTS}. */
    private static final List<TimeUnit> UNITS = List.of(
            TimeUnit.HOURS,
            TimeUnit.MINUTES,
            TimeUnit.SECONDS,
            TimeUnit.MILLISECONDS,
            TimeUnit.MICROSECONDS,
            TimeUnit.NANOSECONDS);

    private Durations() {}

    /** The duration in nanoseconds; may be negative. */
    public static long toNanos(Duration duration) {
        return bounded(duration).toNanos();
    }

    /** The duration in whole milliseconds, rounded down; may be negative. */
    public static long toMillis(Duration duration) {
        return bounded(duration).toMillis();
    }

    /** The sum of two durations; unlimited if one of them is. */
    public static Duration sum(Duration one, Duration other) {
        return bounded(bounded(one).plus(bounded(other)));
    }

    /** The duration, or one millisecond if it is shorter. */
    public static Duration atLeastOneMilli(Duration duration) {
        return duration.compareTo(ONE_MILLI) < 0 ? ONE_MILLI : duration;
    }

    /**
     * Reads a duration such as {@code 100ms}, {@code 1.5s} and {@code 1m30s}, as Go writes them. It is rounded up to whole
     * milliseconds, so that a short one never becomes zero.
     *
     * @param text numbers with units from {@code h} down to {@code ns}, each unit at most once
     * @throws IllegalArgumentException with a message for the user that says how to write a duration
     */
    public static Duration parse(String text) {
        if (NUMBER.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "'%s' has no unit; write %<sms, %<ss or %<sm", text));
        }
        Matcher parts = PARTS.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration like 100ms, 10s or 1m30s");
        }
        BigDecimal nanos = BigDecimal.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = parts.group(i + 1);
            if (number != null) {
                nanos = nanos.add(new BigDecimal(number)
                        .multiply(BigDecimal.valueOf(UNITS.get(i).toNanos(1))));
            }
        }
        return Duration.ofMillis(
                nanos.movePointLeft(6).setScale(0, RoundingMode.UP).longValueExact());
    }

    /** Writes a duration in the form that {@link #parse} reads, in whole milliseconds. */
    public static String text(Duration duration) {
        String text = part(duration.toHours(), "h")
                + part(duration.toMinutesPart(), "m")
                + part(duration.toSecondsPart(), "s")
                + part(duration.toMillisPart(), "ms");
        return text.isEmpty() ? "0s" : text;
    }

    private static String part(long number, String unit) {
        return number == 0 ? "" : number + unit;
    }

    /**
     * Checks an option.
     *
     * @param name of the option, for the message
     * @throws IllegalArgumentException if the duration is out of its bounds
     */
    public static void requireBetween(Duration shortest, Duration longest, String name, Duration duration) {
        if (duration.compareTo(shortest) < 0 || duration.compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    name + " must be from " + text(shortest) + " to " + text(longest) + ", not " + text(duration));
        }
    }

    private static Duration bounded(Duration duration) {
        if (duration.compareTo(FOR_EVER) >= 0) {
            return FOR_EVER;
        }
        return duration.compareTo(FOR_EVER_AGO) <= 0 ? FOR_EVER_AGO : duration;
    }
}
