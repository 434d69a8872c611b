package io.balsa.statemachine.internal.state.keys;

import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.function.IntSupplier;

/** Rejects keys that are empty or too long. */
public final class KeyChecks {
    private static final String KEY = "the key";

    private final StateMachineLimits limits;
    private final IntSupplier format;

    private KeyChecks(StateMachineLimits limits, IntSupplier format) {
        this.limits = limits;
        this.format = format;
    }

    /** All servers must reject the same commands, so the limit depends on the format that the cluster has used. */
    static KeyChecks ofCommands(StateMachineLimits limits, IntSupplier usedFormat) {
        return new KeyChecks(limits, usedFormat);
    }

    /** Each server decides about queries on its own. */
    static KeyChecks ofQueries(StateMachineLimits limits) {
        return new KeyChecks(limits, () -> FormatVersions.COMMAND);
    }

    /** Checks a key. */
    public void key(String key) throws Refused {
        requireContent(key.length());
        Checks.length(KEY, key, maxBytes());
    }

    /** Checks a key in UTF-8. */
    void key(byte[] key) throws Refused {
        requireContent(key.length);
        if (key.length > maxBytes()) {
            throw Checks.tooLong(KEY, maxBytes());
        }
    }

    /** Checks a prefix, or a bound of a range. */
    public void keyOrEmpty(String what, String key) throws Refused {
        Checks.length(what, key, maxBytes());
    }

    private static void requireContent(int length) throws Refused {
        if (length == 0) {
            throw Refused.invalid(KEY + " is empty");
        }
    }

    private long maxBytes() {
        boolean allowsLongKeys = format.getAsInt() >= FormatVersions.WITH_LONG_KEYS;
        return limits.of(allowsLongKeys ? StateLimit.KEY_BYTES : StateLimit.NAME_BYTES);
    }
}
