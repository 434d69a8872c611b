package io.balsa.statemachine.internal.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;

/**
 * An upper bound of the heap that a command takes once it is applied. Its own size is none: a few bytes can read a large value, which is
 * then stored as a result, or create many objects.
 *
 * @param format as {@link FormatVersions#of} reads it; it is here so that the leader scans a command once
 * @param stateBytes what it may add to the state, with a small result
 * @param resultBytes what the values that it reads may add to its result, if that is more than one small value
 * @param largeWrites the sizes of the large values that it may write, by key
 * @param reads the values that it may read
 * @param session 0 if it has none
 * @param sequence its number in the session
 * @param acknowledged the last number whose result the client has acknowledged
 */
public record CommandCost(
        long format,
        long stateBytes,
        long resultBytes,
        Map<String, Integer> largeWrites,
        List<InFlightReads.Read> reads,
        long session,
        long sequence,
        long acknowledged) {
    /** The heap of a session, lock, key, counter, arrival, or step of a prepared transaction, with a small result. */
    private static final int OBJECT_BYTES = 768;

    /** The heap of an entry in the metadata of a service instance. */
    private static final int METADATA_BYTES = 160;

    private static final int VERSION = Command.VERSION_FIELD_NUMBER << 3;
    private static final int SESSION = Command.SESSION_FIELD_NUMBER << 3;
    private static final int SEQUENCE = Command.SEQUENCE_FIELD_NUMBER << 3;
    private static final int ACKNOWLEDGED = Command.ACKNOWLEDGED_FIELD_NUMBER << 3;

    /** The cost of a run of commands that are all {@linkplain #isSmall small}. */
    static CommandCost ofRun(long stateBytes, List<InFlightReads.Read> reads) {
        return new CommandCost(0, stateBytes, 0, Map.of(), reads, 0, 0, 0);
    }

    /** Whether it neither reads nor writes large values. Then it does not change the cost of the commands after it. */
    boolean isSmall() {
        return resultBytes == 0 && largeWrites.isEmpty();
    }

    /**
     * Estimates a command. The frequent ones are not parsed.
     *
     * @param maxValueBytes gives an upper bound of the size of a key's value
     */
    public static CommandCost of(byte[] command, ToIntFunction<String> maxValueBytes) {
        // Names are kept as strings, which may take twice their size in UTF-8.
        long stateBytes = OBJECT_BYTES
                + (long) command.length
                + Math.min(command.length, StateLimit.HOLDER_DATA_BYTES.value() + StateLimit.NAME_BYTES.value());
        long format = 0;
        long session = 0;
        long sequence = 0;
        long acknowledged = 0;
        boolean isComposite = false;
        try {
            CodedInputStream input = CodedInputStream.newInstance(command);
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (tag) {
                    case VERSION -> format = Integer.toUnsignedLong(input.readUInt32());
                    case SESSION -> session = input.readUInt64();
                    case SEQUENCE -> sequence = input.readUInt64();
                    case ACKNOWLEDGED -> acknowledged = input.readUInt64();
                    default -> {
                        int field = WireFormat.getTagFieldNumber(tag);
                        isComposite |= isComposite(field);
                        stateBytes += field == Command.IN_NEW_SESSION_FIELD_NUMBER ? OBJECT_BYTES : 0;
                        input.skipField(tag);
                    }
                }
            }
            if (!isComposite && command.length <= StateSizeLimit.SMALL_BYTES) {
                return new CommandCost(format, stateBytes, 0, Map.of(), List.of(), session, sequence, acknowledged);
            }
            Command parsed = parse(command);
            Map<String, Integer> largeWrites = largeWritesOf(parsed);
            List<InFlightReads.Read> reads = new ArrayList<>();
            long readBytes = readBytesOf(parsed, key -> {
                int bytes = Math.max(largeWrites.getOrDefault(key, 0), maxValueBytes.applyAsInt(key));
                reads.add(new InFlightReads.Read(key, bytes));
                return bytes;
            });
            long resultBytes = readBytes > StateSizeLimit.SMALL_BYTES ? OBJECT_BYTES + readBytes : 0;
            stateBytes += objectBytesOf(parsed) + (resultBytes == 0 ? readBytes : 0);
            return new CommandCost(
                    format, stateBytes, resultBytes, largeWrites, reads, session, sequence, acknowledged);
        } catch (IOException e) {
            // The state machine rejects it, which adds nothing.
            return new CommandCost(FormatVersions.of(command), 0, 0, Map.of(), List.of(), 0, 0, 0);
        }
    }

    /** Parses a command without copying its values. */
    static Command parse(byte[] command) throws IOException {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(command).newCodedInput();
        input.enableAliasing(true);
        return Command.parseFrom(input);
    }

    private static Map<String, Integer> largeWritesOf(Command command) {
        Map<String, Integer> writes = new HashMap<>();
        BiConsumer<String, ByteString> write = (key, value) -> {
            if (value.size() > StateSizeLimit.SMALL_BYTES) {
                writes.merge(key, value.size(), Math::max);
            }
        };
        write.accept(command.getPut().getKey(), command.getPut().getValue());
        write.accept(
                command.getCompareAndSet().getKey(), command.getCompareAndSet().getNewValue());
        Transact transaction = transactionOf(command);
        for (List<Action> actions : List.of(transaction.getThenList(), transaction.getOtherwiseList())) {
            actions.forEach(action ->
                    write.accept(action.getPut().getKey(), action.getPut().getValue()));
        }
        return writes;
    }

    private static boolean isComposite(int field) {
        return switch (field) {
            case Command.COMPARE_AND_SET_FIELD_NUMBER,
                    Command.REGISTER_SERVICE_FIELD_NUMBER,
                    Command.TRANSACT_FIELD_NUMBER,
                    Command.PREPARE_PART_FIELD_NUMBER,
                    Command.COMMIT_PARTS_FIELD_NUMBER -> true;
            default -> false;
        };
    }

    /** The transaction in a command; an empty one if it has none. */
    private static Transact transactionOf(Command command) {
        return switch (command.getOperationCase()) {
            case PREPARE_PART -> command.getPreparePart().getPart();
            case COMMIT_PARTS -> command.getCommitParts().getPart();
            default -> command.getTransact();
        };
    }

    private static long objectBytesOf(Command command) {
        Transact transaction = transactionOf(command);
        long bytes = Math.max(objectBytesOf(transaction.getThenList()), objectBytesOf(transaction.getOtherwiseList()));
        return bytes
                + switch (command.getOperationCase()) {
                    case REGISTER_SERVICE -> objectBytesOf(command.getRegisterService());
                    // It stays in the state as a message, with a lock for each name.
                    case PREPARE_PART ->
                        (1L + transaction.getConditionsCount()) * OBJECT_BYTES + 2L * command.getSerializedSize();
                    case COMMIT_PARTS -> (1L + command.getCommitParts().getParticipantsCount()) * OBJECT_BYTES;
                    default -> 0;
                };
    }

    private static long objectBytesOf(List<Action> actions) {
        long bytes = (long) actions.size() * OBJECT_BYTES;
        for (Action action : actions) {
            bytes += action.hasRegisterService() ? objectBytesOf(action.getRegisterService()) : 0;
            bytes += action.hasAcquireLock() || action.hasUpdateCounter() ? action.getSerializedSize() : 0;
        }
        return bytes;
    }

    /** An instance is in the registry and in the history of its events. */
    private static long objectBytesOf(RegisterService register) {
        return OBJECT_BYTES
                + 3L * register.getSerializedSize()
                + (long) register.getInstance().getMetadataCount() * METADATA_BYTES;
    }

    private static long readBytesOf(Command command, ToIntFunction<String> maxValueBytes) {
        if (command.hasCompareAndSet()) {
            // A mismatch returns the current value.
            return maxValueBytes.applyAsInt(command.getCompareAndSet().getKey());
        }
        Transact transaction = transactionOf(command);
        long bytes = Math.max(
                readBytesOf(transaction.getThenList(), maxValueBytes),
                readBytesOf(transaction.getOtherwiseList(), maxValueBytes));
        return Math.min(bytes, StateLimit.TRANSACTION_BYTES.value());
    }

    private static long readBytesOf(List<Action> actions, ToIntFunction<String> maxValueBytes) {
        long bytes = 0;
        for (Action action : actions) {
            bytes += action.hasGetKey()
                    ? maxValueBytes.applyAsInt(action.getGetKey().getKey())
                    : 0;
        }
        return bytes;
    }

    /** Whether it acknowledges all earlier results of its session, so that its own result replaces them. */
    boolean acknowledgesAll() {
        return sequence - acknowledged <= 1;
    }
}
