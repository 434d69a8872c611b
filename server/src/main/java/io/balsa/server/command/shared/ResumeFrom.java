package io.balsa.server.command.shared;

import io.balsa.server.base.Cursor;
import io.balsa.statemachine.session.StateClient;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of a watch's {@code --from}: an index, or a {@link Cursor} with one. */
public record ResumeFrom(long index, Cursor cursor) {
    public static final class Converter implements ITypeConverter<ResumeFrom> {
        @Override
        public ResumeFrom convert(String text) {
            Cursor cursor = Cursor.parse(text);
            try {
                return new ResumeFrom(Long.parseLong(cursor.position()), cursor);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is neither a number nor the cursor of a watch");
            }
        }
    }

    /**
     * The index, unless it is of another generation of the cluster.
     *
     * @param client has completed a linearizable read
     */
    public OptionalLong indexFor(StateClient client, Output output) {
        if (cursor.isValidIn(client.generation())) {
            return OptionalLong.of(index);
        }
        output.note(
                "--from is a cursor of another generation of the cluster, so the watch starts with the current state");
        return OptionalLong.empty();
    }
}
