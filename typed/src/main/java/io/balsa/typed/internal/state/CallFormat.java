package io.balsa.typed.internal.state;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.typed.CommandUndoneException;
import io.balsa.typed.Query;
import io.balsa.typed.RejectedException;
import io.balsa.typed.internal.base.MessageStreams;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.CallBudget;
import io.balsa.typed.internal.codec.Codec;
import io.balsa.typed.internal.codec.MessageReader;
import io.balsa.typed.internal.codec.MessageWriter;
import io.balsa.typed.internal.codec.MessageWriter.Kind;
import io.balsa.typed.internal.codec.SchemaLine;
import io.balsa.typed.internal.codec.TypeWalk;
import io.balsa.typed.internal.codec.ValueReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.core.JsonToken;

/**
 * The bytes of commands, queries and results. A call is the array {@code [1, name, record]}, and a result is {@code
 * [version, outcome, value or message]}. Immutable.
 *
 * <p>A client can't know the format of its group, so a call of format 2 is one that format 1 can read too. Its array
 * has an indefinite length, by which its sender says that it has listed all fields of its classes, and that it reads
 * results of version 2. Those may refer to an object that they have already.
 *
 * <p>The result of a command that was undone is a rejection in an array of indefinite length. So a caller that does not
 * know that outcome still learns that its command has had no effect.
 */
public final class CallFormat {
    static final int VERSION = 1;

    private static final int VERSION_WITH_REFERENCES = 2;
    private static final byte INDEFINITE_ARRAY = (byte) 0x9F;

    private static final int RETURNED = 0;
    private static final int REJECTED = 1;
    private static final int NOT_IN_SCHEMA = 2;
    private static final int RESULT_UNFIT = 3;

    /** Each member keeps a response until its caller has it. */
    private static final int MAX_CAUSE_CHARS = 2_000;

    private static final Codec TEXT = TypeWalk.codecOf(String.class);

    private record Response(int outcome, Object value) {}

    private final Map<Class<?>, CallType> byClass = new HashMap<>();
    private final Map<String, CallType> byTag = new HashMap<>();

    CallFormat(List<CallType> calls) {
        for (CallType call : calls) {
            byClass.put(call.type(), call);
            byTag.put(call.tag(), call);
        }
    }

    private CallType typeOf(Object call) {
        CallType type = byClass.get(Objects.requireNonNull(call, "call").getClass());
        if (type == null) {
            throw new IllegalArgumentException(call.getClass().getName()
                    + " is not in this schema; pass it, or its sealed interface, to Schema.of");
        }
        return type;
    }

    /**
     * Encodes a command or a query.
     *
     * @throws IllegalArgumentException if the call is not in the schema, or has a value that would not come back
     */
    public byte[] encode(Object call) {
        return encode(call, GroupSchema.EMPTY);
    }

    /**
     * Like {@link #encode(Object)}, for a sender that knows the group's schema. In format 1, an empty field that is
     * listed would count as a use of that field.
     */
    public byte[] encode(Object call, GroupSchema schema) {
        CallType type = typeOf(call);
        boolean isComplete = type.hasObjects() && !schema.hasFormat1();
        return MessageStreams.write(to -> {
            (isComplete ? to.writeStartArray() : to.writeStartArray(null, 3)).writeNumber(VERSION);
            to.writeString(type.tag());
            MessageWriter.write(to, call, type.codec(), isComplete ? Kind.COMPLETE_CALL : Kind.SPARSE_CALL);
            to.writeEndArray();
        });
    }

    private static boolean hasFormat2(byte[] call) {
        return call.length > 0 && call[0] == INDEFINITE_ARRAY;
    }

    /** Like {@link #decodeCommand(byte[], Predicate, Map)}, for a group that has recorded no defaults. */
    public Object decodeCommand(byte[] bytes, Predicate<SchemaLine> schema) {
        return decodeCommand(bytes, schema, Map.of());
    }

    /**
     * Decodes a command.
     *
     * @param defaults see {@link SchemaProgress#defaults}
     * @throws NotInSchemaException if it uses something outside the schema
     * @throws RuntimeException if the bytes are malformed, or a constructor rejects them
     */
    Object decodeCommand(byte[] bytes, Predicate<SchemaLine> schema, Map<String, byte[]> defaults) {
        return decode(bytes, true, schema, defaults, null);
    }

    public Object decodeQuery(byte[] bytes) {
        return decodeQuery(bytes, Map.of());
    }

    Object decodeQuery(byte[] bytes, Map<String, byte[]> defaults) {
        return decode(bytes, false, _ -> true, defaults, new CallBudget(bytes.length));
    }

    /** Decodes a command with all that this build knows, under the limits for a client. */
    public void validateCommand(byte[] bytes, Map<String, byte[]> defaults) {
        decode(bytes, true, _ -> true, defaults, new CallBudget(bytes.length));
    }

    private Object decode(
            byte[] bytes,
            boolean isCommand,
            Predicate<SchemaLine> schema,
            Map<String, byte[]> defaults,
            CallBudget budget) {
        return MessageStreams.read(bytes, from -> {
            ValueReader in = MessageReader.ofCall(from, schema, hasFormat2(bytes) ? defaults : null, budget);
            readVersion(in, VERSION);
            String tag = in.next(JsonToken.VALUE_STRING).getString();
            CallType type = byTag.get(tag);
            if (type == null || type.isCommand() != isCommand || !schema.test(type.line())) {
                throw new NotInSchemaException(tag);
            }
            Object call = type.codec().readNext(in);
            if (call == null) {
                throw new UnfitValueException(tag + " is null");
            }
            in.next(JsonToken.END_ARRAY);
            in.finish();
            return call;
        });
    }

    private static void readVersion(ValueReader in, int latest) {
        in.next(JsonToken.START_ARRAY);
        int version = in.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        if (version < VERSION || version > latest) {
            throw new UnfitValueException("it has the format " + version + ", which needs a later version of Balsa");
        }
    }

    /**
     * Runs a call, and encodes its result before the next one runs. So the result may be a part of the state.
     *
     * @param bytes those of the call, which show what its caller can read
     */
    byte[] respond(byte[] bytes, Object call, Supplier<Object> run) {
        Object result;
        try {
            result = run.get();
        } catch (RejectedException rejected) {
            return response(REJECTED, rejected.getMessage());
        }
        try {
            return response(RETURNED, typeOf(call).result(), result, hasFormat2(bytes));
        } catch (RuntimeException unfit) {
            return response(RESULT_UNFIT, unfit.getMessage());
        }
    }

    /** Decodes a query, runs it on a state of this schema, and encodes its result. */
    @SuppressWarnings("unchecked") // The schema has only queries for that state.
    public byte[] respondToQuery(byte[] bytes, Object state, Map<String, byte[]> defaults) {
        Query<Object, ?> query;
        try {
            query = (Query<Object, ?>) decodeQuery(bytes, defaults);
        } catch (NotInSchemaException unknown) {
            throw new IllegalArgumentException(
                    "this member's build has no query with " + unknown.getMessage(), unknown);
        }
        return respond(bytes, query, () -> query.read(state));
    }

    /** Whether a response of {@link #respond} is no rejection. Its outcome is its third byte. */
    static boolean isDone(byte[] response) {
        return response[2] != REJECTED;
    }

    String nameOf(Object call) {
        return typeOf(call).tag();
    }

    /** The response to a command that has thrown. */
    static byte[] undone(String command, Throwable failure) {
        String cause = failure.toString();
        String message = command + " was undone, since it threw "
                + (cause.length() > MAX_CAUSE_CHARS ? cause.substring(0, MAX_CAUSE_CHARS) + "…" : cause);
        return MessageStreams.write(to -> {
            to.writeStartArray().writeNumber(VERSION).writeNumber(REJECTED);
            MessageWriter.write(to, message, TEXT, Kind.PLAIN);
            to.writeEndArray();
        });
    }

    /** The message in a response of {@link #undone}. */
    public static String messageOf(byte[] undone) {
        return (String) MessageStreams.read(undone, from -> readResponse(TEXT, MessageReader.ofResult(from, undone)))
                .value();
    }

    static byte[] notInSchema(NotInSchemaException cause) {
        return response(NOT_IN_SCHEMA, cause.getMessage());
    }

    private static byte[] response(int outcome, String message) {
        return response(outcome, TEXT, message, false);
    }

    private static byte[] response(int outcome, Codec codec, Object value, boolean hasReferences) {
        return MessageStreams.write(to -> {
            to.writeStartArray(null, 3).writeNumber(hasReferences ? VERSION_WITH_REFERENCES : VERSION);
            to.writeNumber(outcome);
            MessageWriter.write(to, value, codec, hasReferences ? Kind.RESULT : Kind.PLAIN);
            to.writeEndArray();
        });
    }

    /**
     * Decodes the response to a call.
     *
     * @throws RejectedException if the call has thrown one
     * @throws CommandUndoneException if a command has thrown anything else
     * @throws NotAppliedException if the group's schema lacks something that the command uses
     * @throws OutcomeUnknownException if the command was applied, but its result is lost
     * @throws IllegalStateException if that happens to the result of a query
     */
    // The codec was made for the type that the call declares.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R> R result(Object call, byte[] response) {
        CallType type = typeOf(call);
        Response decoded;
        try {
            decoded = MessageStreams.read(
                    response, from -> readResponse(type.result(), MessageReader.ofResult(from, response)));
        } catch (NotInSchemaException unknown) {
            throw lostResult(type, "this build does not know " + unknown.getMessage());
        } catch (RuntimeException unreadable) {
            throw lostResult(type, "this build can't read it: " + unreadable.getMessage());
        }
        Object value = decoded.value();
        return switch (decoded.outcome()) {
            case RETURNED -> (R) value;
            case REJECTED ->
                throw response[0] == INDEFINITE_ARRAY
                        ? new CommandUndoneException(type.tag(), (String) value)
                        : new RejectedException((String) value);
            case NOT_IN_SCHEMA ->
                throw new NotAppliedException(value + " is not in the group's schema. It is retired, or it is new and"
                        + " must wait until all members run the same build; a member that is down delays that");
            default -> throw lostResult(type, (String) value);
        };
    }

    private static Response readResponse(Codec result, ValueReader in) {
        readVersion(in, VERSION_WITH_REFERENCES);
        int outcome = in.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        Object value = (outcome == RETURNED ? result : TEXT).readNext(in);
        in.next(JsonToken.END_ARRAY);
        in.finish();
        return new Response(outcome, value);
    }

    /** The future of {@link #result}. Its failures are not wrapped, like those of the response. */
    public <R> CompletableFuture<R> resultOf(Object call, CompletableFuture<byte[]> response) {
        CompletableFuture<R> result = new CompletableFuture<>();
        var _ = response.whenComplete((bytes, failure) -> {
            try {
                Futures.complete(result, failure == null ? result(call, bytes) : null, failure);
            } catch (RuntimeException | Error thrown) {
                result.completeExceptionally(thrown);
            }
        });
        return result;
    }

    private static RuntimeException lostResult(CallType type, String cause) {
        return type.isCommand()
                ? new OutcomeUnknownException(type.tag() + " was applied, but its result is lost: " + cause)
                : new IllegalStateException("the result of " + type.tag() + " is lost: " + cause);
    }
}
