package io.balsa.simulation.state;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.port.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * One copy of the state of an application.
 *
 * @param state returns the object of the application; another one after a snapshot was restored
 * @param machine applies the log to it
 */
record Copy<S>(Supplier<? extends S> state, StateMachine machine) {
    static final byte[] EMPTY = {};

    /**
     * What a command gives: its result, or an exception.
     *
     * @param fault what the failure means
     */
    record Outcome(byte[] result, String failure, String fault) {
        String text(LogEntry entry, Notation notation) {
            return failure.isEmpty() && entry.type() == EntryType.COMMAND
                    ? notation.result(entry.payload(), result)
                    : toString();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Outcome there
                    && Arrays.equals(result, there.result)
                    && failure.equals(there.failure);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(result) + failure.hashCode();
        }

        @Override
        public String toString() {
            return failure.isEmpty() ? BytesText.of(result) : failure;
        }
    }

    Outcome apply(LogEntry entry) {
        try {
            byte[] result = machine.apply(entry);
            return new Outcome(result == null ? EMPTY : result, "", "");
        } catch (BrokenContract broken) {
            return new Outcome(EMPTY, broken.outcome(), broken.getMessage());
        } catch (CommandThrewException undone) {
            return new Outcome(EMPTY, undone.getMessage(), "a command throws, so every member would have to undo it");
        } catch (RuntimeException | Error failure) {
            return new Outcome(
                    EMPTY, StateLayerException.describe(failure), "apply fails, which would halt every member");
        }
    }

    /** The whole state, as it is in a snapshot. */
    byte[] written() throws IOException {
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);
            return bytes.toByteArray();
        }
    }

    /** Equal for copies with equal states. */
    byte[] fingerprint() throws IOException {
        return machine instanceof TypedMachine<?> typed ? typed.digest() : written();
    }

    void read(byte[] written) throws IOException {
        machine.restore(new ByteArrayInputStream(written));
    }
}
