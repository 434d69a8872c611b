package io.balsa.spring.internal.advice;

import java.time.Duration;
import org.springframework.boot.convert.DurationStyle;

/** Reads the times in the attributes of Balsa's annotations. */
public final class AnnotationTimes {
    private AnnotationTimes() {}

    /**
     * Parses a time such as {@code 10s}.
     *
     * @param text without placeholders
     * @throws IllegalArgumentException if it is no duration, is negative, or has no unit and is not zero
     */
    public static Duration parse(String attribute, String text) {
        Duration duration;
        try {
            duration = DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(attribute + " is not a duration such as 10s: '" + text + "'", e);
        }
        if (duration.isNegative()) {
            throw new IllegalArgumentException(attribute + " is negative: " + text);
        }
        // Spring would take it for milliseconds.
        if (!duration.isZero() && text.matches("\\+?\\d+")) {
            throw new IllegalArgumentException(attribute + " has no unit: '" + text + "'; write " + text
                    + "s for seconds, or " + text + "ms for milliseconds");
        }
        return duration;
    }
}
