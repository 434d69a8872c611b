package io.balsa.typed;

import io.balsa.raft.port.Verifiable;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes and reads the snapshots of states, without a group. */
final class Snapshots {
    private Snapshots() {}

    static <S> TypedState<S> adopted(Schema<S> schema, S state) {
        return TypedState.adopted(SchemaAccess.buildOf(schema), state);
    }

    static <S> byte[] write(Schema<S> schema, S state) {
        return write(adopted(schema, state));
    }

    static byte[] write(TypedState<?> state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            state.writeState(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static <S> S read(Schema<S> schema, byte[] snapshot) {
        return restored(schema, snapshot).value();
    }

    static <S> TypedState<S> restored(Schema<S> schema, byte[] snapshot) {
        TypedState<S> state = new TypedState<>(SchemaAccess.buildOf(schema), _ -> {});
        try {
            state.readState(new DataInputStream(new ByteArrayInputStream(snapshot)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state;
    }

    /** Takes a snapshot as a member does, with its trial, and restores it. */
    static <S> S copy(Schema<S> schema, S state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            adopted(schema, state).writeSnapshot(bytes).readBack(new ByteArrayInputStream(bytes.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return read(schema, bytes.toByteArray());
    }

    /** The records that a state adds to the digest of a verification. */
    static List<String> digest(TypedState<?> state) {
        List<String> records = new ArrayList<>();
        try {
            state.digest(new Verifiable.Digest() {
                @Override
                public void add(Object... fields) {
                    records.add(Arrays.deepToString(fields));
                }

                @Override
                public void resumeCommands() {
                    throw new AssertionError("a typed state has no view that commands leave alone");
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records;
    }
}
