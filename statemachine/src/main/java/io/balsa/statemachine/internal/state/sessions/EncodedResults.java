package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.balsa.statemachine.internal.operation.ServiceDigest;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Written;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Encodes the most frequent {@link Results} to the bytes that Protobuf would give, without building their messages. */
public final class EncodedResults {
    /** The tag of the outcome takes two bytes, and its length one. */
    private static final int HEADER_BYTES = 3;

    private static final byte[] RELEASED = Results.RELEASED.toByteArray();

    private EncodedResults() {}

    /** The caller must not modify the array. */
    @SuppressWarnings("ReferenceEquality") // Only a shortcut: an equal message gets equal bytes.
    public static byte[] of(Result result) {
        return result == Results.RELEASED ? RELEASED : result.toByteArray();
    }

    public static byte[] written(long revision) {
        byte[] bytes = outcome(Result.WRITTEN_FIELD_NUMBER, sizeOf(revision));
        writeField(bytes, HEADER_BYTES, Written.REVISION_FIELD_NUMBER, revision);
        return bytes;
    }

    public static byte[] granted(Holding holding) {
        byte[] bytes = outcome(
                Result.LOCK_GRANTED_FIELD_NUMBER,
                sizeOf(holding.token()) + sizeOf(holding.count()) + sizeOf(holding.deadlineMillis()));
        int position = writeField(bytes, HEADER_BYTES, LockGranted.TOKEN_FIELD_NUMBER, holding.token());
        position = writeField(bytes, position, LockGranted.COUNT_FIELD_NUMBER, holding.count());
        writeField(bytes, position, LockGranted.DEADLINE_MILLIS_FIELD_NUMBER, holding.deadlineMillis());
        return bytes;
    }

    /** The response to a command of a session: its result, and the digest of the session's instances if it has any. */
    public static byte[] withServiceDigest(byte[] result, LiveSession session) {
        if (session.serviceDigest() == ServiceDigest.NONE) {
            return result;
        }
        return ByteBuffer.allocate(1 + Long.BYTES + result.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) (Result.SERVICE_DIGEST_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64))
                .putLong(session.serviceDigest())
                .put(result)
                .array();
    }

    private static byte[] outcome(int field, int length) {
        byte[] bytes = new byte[HEADER_BYTES + length];
        int tag = field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
        bytes[0] = (byte) (tag | 0x80);
        bytes[1] = (byte) (tag >>> 7);
        bytes[2] = (byte) length;
        return bytes;
    }

    /** Protobuf omits a field that is 0. */
    private static int sizeOf(long value) {
        return value == 0 ? 0 : 1 + CodedOutputStream.computeUInt64SizeNoTag(value);
    }

    /** Returns the position after the field. */
    private static int writeField(byte[] bytes, int start, int field, long value) {
        if (value == 0) {
            return start;
        }
        int position = start;
        bytes[position++] = (byte) (field << 3);
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[position++] = (byte) (rest | 0x80);
        }
        bytes[position] = (byte) rest;
        return position + 1;
    }
}
