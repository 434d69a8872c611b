package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.state.StateLimit;
import java.nio.charset.StandardCharsets;

/**
 * Refuses invalid values in commands and queries, such as names that are too long. What is no text at all is refused before, by {@link
 * io.balsa.statemachine.session.UnicodeText}.
 */
public final class Checks {
    private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

    private final StateMachineLimits limits;

    public Checks(StateMachineLimits limits) {
        this.limits = limits;
    }

    /** Checks a name that must not be empty. */
    public void name(String what, String value) throws Refused {
        if (value.isEmpty()) {
            throw Refused.invalid(what + " is empty");
        }
        nameOrEmpty(what, value);
    }

    /** Checks a name that may be empty. */
    public void nameOrEmpty(String what, String value) throws Refused {
        length(what, value, limits.of(StateLimit.NAME_BYTES));
    }

    /** Checks the length of a string in UTF-8. */
    public static void length(String what, String value, long maxBytes) throws Refused {
        boolean surelyFits = value.length() * (long) MAX_UTF8_BYTES_PER_CHAR <= maxBytes;
        if (!surelyFits && (value.length() > maxBytes || value.getBytes(StandardCharsets.UTF_8).length > maxBytes)) {
            throw tooLong(what, maxBytes);
        }
    }

    /** The rejection of a string with more bytes than allowed. */
    public static Refused tooLong(String what, long maxBytes) {
        return Refused.invalid(what + " has more than " + maxBytes + " bytes");
    }

    /** The field is unsigned on the wire: a value that is too large for a {@code long} is negative here. */
    public void ttl(long ttlMillis) throws Refused {
        if (ttlMillis < limits.of(StateLimit.SHORTEST_TTL_MILLIS)
                || ttlMillis > limits.of(StateLimit.LONGEST_TTL_MILLIS)) {
            throw Refused.invalid("ttl_millis is not from " + limits.of(StateLimit.SHORTEST_TTL_MILLIS) + " to "
                    + limits.of(StateLimit.LONGEST_TTL_MILLIS));
        }
    }

    public void waitMillis(long waitMillis) throws Refused {
        if (waitMillis < 0 || waitMillis > limits.of(StateLimit.LONGEST_WAIT_MILLIS)) {
            throw Refused.invalid("wait_millis is not from 0 to " + limits.of(StateLimit.LONGEST_WAIT_MILLIS));
        }
    }

    public void value(int bytes) throws Refused {
        if (bytes > limits.of(StateLimit.VALUE_BYTES)) {
            throw Refused.invalid("the value has more than " + limits.of(StateLimit.VALUE_BYTES) + " bytes");
        }
    }
}
