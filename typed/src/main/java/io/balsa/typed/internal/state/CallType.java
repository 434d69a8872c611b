package io.balsa.typed.internal.state;

import io.balsa.typed.internal.codec.Codec;
import io.balsa.typed.internal.codec.SchemaLine;
import java.util.List;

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

    List<Codec.Component> components() {
        return List.of(new Codec.Component(line, codec, isRetired), new Codec.Component(line, result, isRetired));
    }
}
