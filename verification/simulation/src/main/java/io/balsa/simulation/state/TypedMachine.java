package io.balsa.simulation.state;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.typed.Query;
import io.balsa.typed.RejectedException;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * One copy of a typed state whose group has adopted its schema. It takes queries from the log too, so that they are
 * compared and shrunk like commands.
 */
final class TypedMachine<S> implements StateMachine {
    private final BuildSchema<S> build;
    private TypedState<S> state;
    private long index;

    private TypedMachine(BuildSchema<S> build) {
        this.build = build;
        this.state = TypedState.adopted(build, build.newState());
    }

    static <S> Copy<S> copyOf(BuildSchema<S> build) {
        TypedMachine<S> machine = new TypedMachine<>(build);
        return new Copy<>(() -> machine.state.value(), machine);
    }

    /** Decodes a command or a query. */
    static Object callIn(BuildSchema<?> build, byte[] bytes) {
        try {
            return build.format().decodeCommand(bytes, _ -> true);
        } catch (NotInSchemaException _) {
            return build.format().decodeQuery(bytes);
        }
    }

    @Override
    public byte[] apply(LogEntry entry) {
        index = entry.index();
        state.advance(index, entry.timeMillis());
        if (entry.type() != EntryType.COMMAND) {
            return Copy.EMPTY;
        }
        Object call = callIn(build, entry.payload());
        // Taken after the time has advanced, which may change the state whatever the command does.
        byte[] before = written();
        byte[] response = call instanceof Query ? query(entry.payload()) : state.apply(entry.payload());
        boolean isRejected = isRejection(call, response);
        if ((isRejected || call instanceof Query) && !Arrays.equals(before, written())) {
            throw new BrokenContract(
                    call instanceof Query
                            ? "a query has changed the state, although only one member runs it"
                            : "a rejected command has changed the state (throw RejectedException before you change"
                                    + " anything, since nothing is undone)",
                    TypedCalls.outcomeOf(build, call, response));
        }
        return response;
    }

    /** An exception fails only that query, so it is an empty response, on which the copies must agree. */
    private byte[] query(byte[] query) {
        try {
            return state.query(query);
        } catch (RuntimeException _) {
            return Copy.EMPTY;
        }
    }

    private boolean isRejection(Object call, byte[] response) {
        try {
            if (response.length > 0) {
                build.format().result(call, response);
            }
            return false;
        } catch (RejectedException | NotAppliedException _) {
            return true;
        } catch (OutcomeUnknownException | IllegalStateException lost) {
            throw new BrokenContract("a result can't reach its caller", lost.getMessage());
        }
    }

    private byte[] written() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeLong(index);
            state.writeState(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        throw new UnsupportedOperationException("the simulation reads this state by functions");
    }

    @Override
    public long nextDeadlineMillis() {
        return state.nextDeadlineMillis();
    }

    @Override
    public Snapshot cutSnapshot() {
        long cutIndex = index;
        byte[] bytes = written();
        return new Snapshot() {
            @Override
            public long index() {
                return cutIndex;
            }

            @Override
            public void writeTo(OutputStream output) throws IOException {
                output.write(bytes);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(InputStream input) throws IOException {
        DataInputStream data = new DataInputStream(input);
        index = data.readLong();
        state = TypedState.adopted(build, build.newState());
        state.readState(data);
    }
}
