package io.balsa.simulation.history;

import io.balsa.simulation.internal.history.HistoryFormatAccess;
import java.io.IOException;
import java.util.Locale;

/** A line of a history is not valid. The message names the file and the line. */
public class HistoryFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    static {
        HistoryFormatAccess.register(HistoryFormatException::new);
    }

    private final int line;

    private HistoryFormatException(String source, int line, String reason, Throwable cause) {
        super(String.format(Locale.ROOT, "%s:%d: %s", source, line, reason), cause);
        this.line = line;
    }

    /** The number of the line, from 1. */
    public int line() {
        return line;
    }
}
