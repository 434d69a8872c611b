package io.balsa.typed;

import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes and reads the snapshots of states, without a group. */
final class Snapshots {
    private Snapshots() {}

    static <S> byte[] write(Schema<S> schema, S state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            TypedState.adopted(SchemaAccess.buildOf(schema), state).writeState(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static <S> S read(Schema<S> schema, byte[] snapshot) {
        TypedState<S> state = new TypedState<>(SchemaAccess.buildOf(schema), _ -> {});
        try {
            state.readState(new DataInputStream(new ByteArrayInputStream(snapshot)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state.value();
    }
}
