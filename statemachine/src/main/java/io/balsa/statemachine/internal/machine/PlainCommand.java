package io.balsa.statemachine.internal.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads the most frequent commands in place, without building a {@link Command}: a put without a lifetime, and the acquisition and release of
 * an exclusive lock.
 *
 * <p>It accepts only bytes that Protobuf certainly parses to the same values, and only the fields that clients send with these. It declines everything
 * else, such as an unknown field, a second operation, a padded varint or invalid UTF-8, and the general parser decides.
 *
 * <p>One instance serves all commands of a state machine. It keeps offsets and not the bytes, so its methods take the array that was read.
 */
final class PlainCommand {
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int VERSION = Command.VERSION_FIELD_NUMBER << 3;
    private static final int SESSION = Command.SESSION_FIELD_NUMBER << 3;
    private static final int SEQUENCE = Command.SEQUENCE_FIELD_NUMBER << 3;
    private static final int ACKNOWLEDGED = Command.ACKNOWLEDGED_FIELD_NUMBER << 3;
    private static final int AFTER = Command.AFTER_FIELD_NUMBER << 3;
    private static final int SESSION_CHECK = Command.SESSION_CHECK_FIELD_NUMBER << 3;
    private static final int USER = Command.USER_FIELD_NUMBER << 3 | BYTES;
    private static final int PUT = Command.PUT_FIELD_NUMBER << 3 | BYTES;
    private static final int ACQUIRE = Command.ACQUIRE_LOCK_FIELD_NUMBER << 3 | BYTES;
    private static final int RELEASE = Command.RELEASE_LOCK_FIELD_NUMBER << 3 | BYTES;

    /** The key or the lock's name: the first field of all three operations. */
    private static final int NAME = Put.KEY_FIELD_NUMBER << 3 | BYTES;

    private static final int VALUE = Put.VALUE_FIELD_NUMBER << 3 | BYTES;

    private static final int MAX_SILENCE = AcquireLock.MAX_SILENCE_MILLIS_FIELD_NUMBER << 3;

    /** Both lock operations have integers in fields 2 to 4. */
    private static final int FIRST_INTEGER = 2;

    private static final int LAST_INTEGER = 4;

    /** The result of reading a varint that is truncated, padded, or above {@link Long#MAX_VALUE}. */
    private static final long DECLINED = -1;

    private int position;
    private long version;
    private long session;
    private long sequence;
    private long acknowledged;
    private long after;
    private int sessionCheck;
    private int userOffset;
    private int userLength;
    private int operationTag;
    private int nameOffset;
    private int nameLength;
    private int valueOffset;
    private int valueLength;
    private int maxSilenceMillis;

    /** By field number. */
    private final long[] integers = new long[LAST_INTEGER + 1];

    /** Reads a command. The other methods may be used only if this has returned true. */
    boolean read(byte[] bytes) {
        position = 0;
        version = 0;
        session = 0;
        sequence = 0;
        acknowledged = 0;
        after = CommandExecutor.UNORDERED;
        sessionCheck = 0;
        userLength = 0;
        operationTag = 0;
        while (position < bytes.length) {
            long tag = varint(bytes, bytes.length);
            // The value of an integer field, or the length of another one.
            long number = varint(bytes, bytes.length);
            if (number == DECLINED || tag > PUT) {
                return false;
            }
            switch ((int) tag) {
                case VERSION -> version = number;
                case SESSION -> session = number;
                case SEQUENCE -> sequence = number;
                case ACKNOWLEDGED -> acknowledged = number;
                case AFTER -> after = number;
                case SESSION_CHECK -> sessionCheck = (int) number;
                case USER -> {
                    userOffset = position;
                    userLength = (int) number;
                    if (!skipString(bytes, number, bytes.length)) {
                        return false;
                    }
                }
                case PUT, ACQUIRE, RELEASE -> {
                    if (operationTag != 0 || number > bytes.length - position) {
                        return false;
                    }
                    operationTag = (int) tag;
                    if (!readOperation(bytes, position + (int) number)) {
                        return false;
                    }
                }
                default -> {
                    return false;
                }
            }
        }
        return operationTag != 0 && version >= FormatVersions.FIRST && version <= FormatVersions.COMMAND;
    }

    private boolean readOperation(byte[] bytes, int end) {
        nameOffset = 0;
        nameLength = 0;
        valueOffset = 0;
        valueLength = 0;
        maxSilenceMillis = 0;
        Arrays.fill(integers, 0);
        while (position < end) {
            long tag = varint(bytes, end);
            long number = varint(bytes, end);
            if (number == DECLINED) {
                return false;
            }
            // A second name is declined, since no user has a permission for such a command.
            if (tag == NAME && nameOffset == 0) {
                nameOffset = position;
                nameLength = (int) number;
                if (!skipString(bytes, number, end)) {
                    return false;
                }
            } else if (isPut() && tag == VALUE && number <= end - position) {
                valueOffset = position;
                valueLength = (int) number;
                position += valueLength;
            } else if (!isPut() && (tag & 7) == 0 && tag >= FIRST_INTEGER << 3 && tag <= LAST_INTEGER << 3) {
                integers[(int) tag >>> 3] = number;
            } else if (operationTag == ACQUIRE && tag == MAX_SILENCE) {
                maxSilenceMillis = (int) number;
            } else {
                return false;
            }
        }
        return true;
    }

    private long varint(byte[] bytes, int end) {
        long value = 0;
        int next = position;
        for (int shift = 0; shift < Long.SIZE - 1 && next < end; shift += 7) {
            byte digit = bytes[next++];
            value |= (long) (digit & 0x7F) << shift;
            if (digit >= 0) {
                position = next;
                return digit == 0 && shift > 0 ? DECLINED : value;
            }
        }
        return DECLINED;
    }

    /** Returns whether so many bytes follow, and are valid UTF-8. */
    private boolean skipString(byte[] bytes, long length, int end) {
        if (length > end - position) {
            return false;
        }
        int start = position;
        position += (int) length;
        for (int i = start; i < position; i++) {
            if (bytes[i] < 0) {
                return UnsafeByteOperations.unsafeWrap(bytes, i, position - i).isValidUtf8();
            }
        }
        return true;
    }

    int version() {
        return (int) version;
    }

    long session() {
        return session;
    }

    long sequence() {
        return sequence;
    }

    long acknowledged() {
        return acknowledged;
    }

    long after() {
        return after;
    }

    int sessionCheck() {
        return sessionCheck;
    }

    boolean hasUser() {
        return userLength > 0;
    }

    /** Whether the command is from this user. */
    boolean isFrom(byte[] bytes, String user) {
        boolean isSameAscii = userLength == user.length();
        for (int i = 0; isSameAscii && i < userLength; i++) {
            isSameAscii = bytes[userOffset + i] == user.charAt(i);
        }
        return isSameAscii || user.equals(new String(bytes, userOffset, userLength, StandardCharsets.UTF_8));
    }

    Command.OperationCase operation() {
        return switch (operationTag) {
            case PUT -> Command.OperationCase.PUT;
            case ACQUIRE -> Command.OperationCase.ACQUIRE_LOCK;
            default -> Command.OperationCase.RELEASE_LOCK;
        };
    }

    boolean isPut() {
        return operationTag == PUT;
    }

    boolean isRelease() {
        return operationTag == RELEASE;
    }

    /** The key, or the name of the lock. */
    String name(byte[] bytes) {
        return new String(bytes, nameOffset, nameLength, StandardCharsets.UTF_8);
    }

    /** The key of a put in UTF-8; a copy. */
    byte[] key(byte[] bytes) {
        return Arrays.copyOfRange(bytes, nameOffset, nameOffset + nameLength);
    }

    /** The value of a put. A small one is only a view, since {@link KeyValue} copies it. */
    ByteString value(byte[] bytes) {
        return valueLength <= KeyValue.MAX_SMALL_BYTES
                ? UnsafeByteOperations.unsafeWrap(bytes, valueOffset, valueLength)
                : ByteString.copyFrom(bytes, valueOffset, valueLength);
    }

    AcquireLock acquire(byte[] bytes) {
        return AcquireLock.newBuilder()
                .setName(name(bytes))
                .setHolder(integers[AcquireLock.HOLDER_FIELD_NUMBER])
                .setTtlMillis(integers[AcquireLock.TTL_MILLIS_FIELD_NUMBER])
                .setWaitMillis(integers[AcquireLock.WAIT_MILLIS_FIELD_NUMBER])
                .setMaxSilenceMillis(maxSilenceMillis)
                .build();
    }

    ReleaseLock release(byte[] bytes) {
        return ReleaseLock.newBuilder()
                .setName(name(bytes))
                .setOwnerSession(integers[ReleaseLock.OWNER_SESSION_FIELD_NUMBER])
                .setHolder(integers[ReleaseLock.HOLDER_FIELD_NUMBER])
                .setToken(integers[ReleaseLock.TOKEN_FIELD_NUMBER])
                .build();
    }
}
