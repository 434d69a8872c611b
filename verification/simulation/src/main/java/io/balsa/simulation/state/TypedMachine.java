package io.balsa.simulation.state;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import io.balsa.typed.Query;
import io.balsa.typed.RejectedException;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One copy of a typed state that begins as a new group does, with its migrations run. It takes queries from the log
 * too, so that they are compared and shrunk like commands.
 */
final class TypedMachine<S> implements StateMachine {
    private final BuildSchema<S> build;
    private final ConstantFields constants;
    private TypedState<S> state;
    private long index;

    private TypedMachine(BuildSchema<S> build, ConstantFields constants) {
        this.build = build;
        this.constants = constants;
        this.state = TypedState.ofNewGroup(build);
    }

    static <S> Copy<S> copyOf(BuildSchema<S> build) {
        return copyOf(build, new ConstantFields(Stream.empty()));
    }

    /** @param constants no command may change them. No other thread may use them while this copy runs */
    static <S> Copy<S> copyOf(BuildSchema<S> build, ConstantFields constants) {
        TypedMachine<S> machine = new TypedMachine<>(build, constants);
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
        ConstantFields.Baseline baseline = constants.baseline();
        state.advance(index, entry.timeMillis());
        requireUnchanged(baseline, "Timed.advance", () -> "not applied");
        if (entry.type() != EntryType.COMMAND) {
            return Copy.EMPTY;
        }
        Object call = callIn(build, entry.payload());
        // Taken after the time has advanced, which may change the state whatever the command does.
        byte[] before = digest();
        byte[] response = call instanceof Query ? query(entry.payload()) : state.apply(entry.payload());
        boolean isRejected = isRejection(call, response);
        if (!(call instanceof Query)) {
            requireUnchanged(baseline, "a command", () -> TypedCalls.outcomeOf(build, call, response));
        }
        if ((isRejected || call instanceof Query) && !Arrays.equals(before, digest())) {
            throw new BrokenContract(
                    call instanceof Query
                            ? "a query has changed the state, although only one member runs it"
                            : "a rejected command has changed the state (throw RejectedException before you change"
                                    + " anything, since nothing is undone)",
                    TypedCalls.outcomeOf(build, call, response));
        }
        return response;
    }

    private static void requireUnchanged(ConstantFields.Baseline baseline, String actor, Supplier<String> outcome) {
        baseline.takeChange().ifPresent(field -> {
            throw new BrokenContract(
                    actor + " has changed " + field + ", a field of an enum constant, which no snapshot has (keep the"
                            + " data in the state, or make the field transient if it is a cache)",
                    outcome.get());
        });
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

    /** Equal for equal states, whose snapshots may differ in what they share and in the order of their hash keys. */
    byte[] digest() {
        List<String> records = new ArrayList<>();
        try {
            state.digest(new Verifiable.Digest() {
                @Override
                public void add(Object... fields) {
                    records.add(Arrays.deepToString(fields));
                }

                @Override
                public void resumeCommands() {}
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Collections.sort(records);
        return records.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Writes a snapshot and reads it back, as a member does. */
    private byte[] written() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeLong(index);
            state.writeSnapshot(output)
                    .readBack(new ByteArrayInputStream(bytes.toByteArray(), Long.BYTES, bytes.size() - Long.BYTES));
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
