package io.balsa.typed.internal.codec;

import com.google.protobuf.WireFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Hashes a serialized Protobuf message whatever the order of its fields. A build writes the fields that it does not
 * know last, so two builds give one message different bytes. The elements of a repeated field keep their order.
 *
 * <p>Nothing marks a nested message that a build does not know, so all bytes that have the form of one count as one.
 */
final class ProtobufHash {
    /** The limit of Protobuf's own parser. */
    private static final int MAX_DEPTH = 100;

    private ProtobufHash() {}

    static long of(byte[] message) {
        return of(ByteBuffer.wrap(message), 0);
    }

    private static long of(ByteBuffer bytes, int depth) {
        if (depth > MAX_DEPTH || !isMessage(bytes.duplicate())) {
            byte[] plain = new byte[bytes.remaining()];
            bytes.get(plain);
            return ContentDigest.ofBytes(plain);
        }
        Map<Long, Long> byTag = new HashMap<>();
        while (bytes.hasRemaining()) {
            long tag = varint(bytes);
            int length = (int) lengthAfter(tag, bytes);
            ByteBuffer value = bytes.duplicate().limit(bytes.position() + length);
            bytes.position(value.limit());
            // Only a value with a length can be a message.
            long hash = of(value, isDelimited(tag) ? depth + 1 : MAX_DEPTH + 1);
            byTag.put(tag, ContentDigest.mix(byTag.getOrDefault(tag, tag), hash));
        }
        return byTag.values().stream().reduce(0L, Long::sum);
    }

    /** Protobuf's parser would say so by an exception, which is too slow for each string of a state. */
    private static boolean isMessage(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            long tag = varint(bytes);
            long length = tag < 8 ? -1 : lengthAfter(tag, bytes);
            if (length < 0 || length > bytes.remaining()) {
                return false;
            }
            bytes.position(bytes.position() + (int) length);
        }
        return true;
    }

    private static boolean isDelimited(long tag) {
        return WireFormat.getTagWireType((int) tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    /** Moves to the value that follows a tag, and returns its length; negative if there is none. */
    private static long lengthAfter(long tag, ByteBuffer bytes) {
        return switch (WireFormat.getTagWireType((int) tag)) {
            case WireFormat.WIRETYPE_VARINT -> {
                int end = bytes.position();
                while (end < bytes.limit() && bytes.get(end) < 0) {
                    end++;
                }
                yield end + 1L - bytes.position();
            }
            case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
            case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> varint(bytes);
            case WireFormat.WIRETYPE_START_GROUP, WireFormat.WIRETYPE_END_GROUP -> 0;
            default -> -1;
        };
    }

    /** Reads a tag or a length; negative if it is incomplete or too long. */
    private static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int shift = 0; shift < Integer.SIZE && bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }
}
