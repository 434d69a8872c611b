package io.balsa.simulation.history;

import java.io.IOException;
import java.util.Locale;

/** A line of a history is not valid. The message names the file and the line. */
public class HistoryFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int line;

    /** Names the source, the line from 1, and what is wrong with it. The cause may be null. */
    public HistoryFormatException(String source, int line, String reason, Throwable cause) {
        super(String.format(Locale.ROOT, "%s:%d: %s", source, line, reason), cause);
        this.line = line;
    }

    /** The number of the line, from 1. */
    public int line() {
        return line;
    }
}
