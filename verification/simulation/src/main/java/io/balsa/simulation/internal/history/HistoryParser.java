package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.History;

/**
 * Parses the lines of one {@link History.Form}. Throws an {@link IllegalArgumentException} for a line that is not
 * valid.
 */
interface HistoryParser {
    /** The parser for the form of this line. */
    static HistoryParser forLine(String line) {
        if (JsonLines.recognizes(line)) {
            return new JsonLines();
        } else if (KeyValueEvents.recognizes(line)) {
            return new KeyValueEvents();
        } else if (JepsenRegisterLog.recognizes(line.strip())) {
            return new JepsenRegisterLog();
        }
        throw new IllegalArgumentException("this is not a history: neither JSON lines, nor a Jepsen log of a register,"
                + " nor events of get, put and append");
    }

    /** Parses the next line. */
    void accept(String line);

    /** The number of operations so far. */
    int size();

    /** Returns all operations. Those without an answer are unknown. */
    History finish();
}
