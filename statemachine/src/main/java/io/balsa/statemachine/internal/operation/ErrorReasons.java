package io.balsa.statemachine.internal.operation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.port.Version2Texts;
import io.balsa.raft.internal.port.Version2Texts.StateReason;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.util.function.Function;

/**
 * The reason of an error, which travels in each response but is never stored. The bytes of stored results count for a
 * limit, so with one more field, the members of a mixed cluster could reject different commands.
 */
public final class ErrorReasons {
    /** The first byte of an encoded result with an error, since that is field 1 and is preceded by its length. */
    private static final byte ERROR_TAG = Result.ERROR_FIELD_NUMBER << 3 | 2;

    private ErrorReasons() {}

    /** The reason of an error from any server, or from a stored result. */
    public static Error.Reason of(Error error) {
        if (error.getReason() != Error.Reason.REASON_UNSPECIFIED) {
            return error.getReason();
        }
        StateReason reason =
                switch (error.getCode()) {
                    case SESSION_EXPIRED -> Version2Texts.ofExpiredSession(error.getMessage());
                    case INVALID -> Version2Texts.ofInvalid(error.getMessage());
                    case LIMIT -> Version2Texts.ofLimit(error.getMessage());
                    default -> StateReason.OTHER;
                };
        return switch (reason) {
            case OTHER -> Error.Reason.OTHER;
            case SESSION_OF_ANOTHER_CLIENT -> Error.Reason.SESSION_OF_ANOTHER_CLIENT;
            case UNKNOWN_QUERY -> Error.Reason.UNKNOWN_QUERY;
            case EXPIRING_VALUE -> Error.Reason.EXPIRING_VALUE;
            case RESULT_BYTES -> Error.Reason.RESULT_BYTES;
            case TRANSACTION_READS -> Error.Reason.TRANSACTION_READS;
            case NEEDS_DELETION -> Error.Reason.NEEDS_DELETION;
        };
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
