package io.balsa.statemachine.internal.operation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.util.function.Function;

/**
 * The reason of an error, which travels in each response but is never stored. The bytes of stored results count for a
 * limit, so with one more field, the members of a mixed cluster could reject different commands.
 *
 * <p>So the reason of a stored error is read from its message. Those messages are part of the replicated state, and
 * never change.
 */
public final class ErrorReasons {
    /** The first byte of an encoded result with an error, since that is field 1 and is preceded by its length. */
    private static final byte ERROR_TAG = Result.ERROR_FIELD_NUMBER << 3 | 2;

    private ErrorReasons() {}

    /** The reason of an error in a response, or in a stored result. */
    public static Error.Reason of(Error error) {
        if (error.getReason() != Error.Reason.REASON_UNSPECIFIED) {
            return error.getReason();
        }
        String message = error.getMessage();
        return switch (error.getCode()) {
            case SESSION_EXPIRED -> ofExpiredSession(message);
            case INVALID -> ofInvalid(message);
            case LIMIT -> ofLimit(message);
            default -> Error.Reason.OTHER;
        };
    }

    private static Error.Reason ofExpiredSession(String message) {
        return message.equals("the session with this id belongs to another client")
                ? Error.Reason.SESSION_OF_ANOTHER_CLIENT
                : Error.Reason.OTHER;
    }

    private static Error.Reason ofInvalid(String message) {
        if (message.equals("an empty query")) {
            return Error.Reason.UNKNOWN_QUERY;
        }
        return message.contains("' ends by itself; only one of the groups")
                ? Error.Reason.EXPIRING_VALUE
                : Error.Reason.OTHER;
    }

    private static Error.Reason ofLimit(String message) {
        if (message.startsWith("the results that clients did not acknowledge")) {
            return Error.Reason.RESULT_BYTES;
        }
        if (message.startsWith("the values that the transaction reads")) {
            return Error.Reason.TRANSACTION_READS;
        }
        return message.endsWith(" keys") || message.endsWith(" counters") || message.startsWith("keys and values")
                ? Error.Reason.NEEDS_DELETION
                : Error.Reason.OTHER;
    }

    /** An encoded {@link Result} as a session stores it. */
    public static byte[] toStored(byte[] response) {
        return isError(response) ? withReason(response, _ -> Error.Reason.REASON_UNSPECIFIED) : response;
    }

    /** A stored {@link Result} as the response to a retry. */
    public static byte[] toResponse(byte[] stored) {
        return isError(stored) ? withReason(stored, ErrorReasons::of) : stored;
    }

    private static boolean isError(byte[] result) {
        return result.length > 0 && result[0] == ERROR_TAG;
    }

    private static byte[] withReason(byte[] encoded, Function<Error, Error.Reason> reasonOf) {
        try {
            Result result = Result.parseFrom(encoded);
            Error error = result.getError();
            return result.toBuilder()
                    .setError(error.toBuilder().setReason(reasonOf.apply(error)))
                    .build()
                    .toByteArray();
        } catch (InvalidProtocolBufferException _) {
            // No check of a snapshot reads its stored results. A malformed one fails its client, and halts no node.
            return encoded;
        }
    }
}
