package io.balsa.simulation.internal.history;

import java.util.List;
import java.util.stream.Collectors;

/** Formats arguments and outputs for people. */
public final class Values {
    private Values() {}

    /** The value in one line, similar to JSON. */
    public static String text(Object value) {
        if (value instanceof String text) {
            return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
        } else if (value instanceof List<?> items) {
            return items.stream().map(Values::text).collect(Collectors.joining(", ", "[", "]"));
        }
        return String.valueOf(value);
    }
}
