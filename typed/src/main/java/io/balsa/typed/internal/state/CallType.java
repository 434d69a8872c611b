package io.balsa.typed.internal.state;

import io.balsa.typed.internal.codec.Codec;
import io.balsa.typed.internal.codec.SchemaLine;

/**
 * A record that is a command or a query.
 *
 * @param line such as {@code Add returns Long}
 */
public record CallType(
        Class<?> type, boolean isCommand, SchemaLine line, Codec codec, Codec result, boolean isRetired) {
    /** Its name in messages and in the log. */
    public String tag() {
        return codec.name();
    }

    /** Whether its arguments or its result may hold an object of a class. Only then do the formats differ. */
    boolean hasObjects() {
        return codec.mayHoldObjectsOfClasses() || result.mayHoldObjectsOfClasses();
    }
}
