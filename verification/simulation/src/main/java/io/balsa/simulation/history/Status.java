package io.balsa.simulation.history;

import java.util.Locale;

/** How an operation ended for its client. */
public enum Status {
    /** The operation was answered. A comparison that failed is an answer too. */
    OK,
    /** The operation had no effect, and proves nothing. */
    FAIL,
    /** Unknown: the operation may take effect at any time after its call, or never. */
    INFO;

    /** The spelling in a file. */
    public String spelling() {
        return name().toLowerCase(Locale.ROOT);
    }
}
